/** More calls, addresses or leaves than this are a portfolio. */
export const MAX_ORDINARY = 64;

/** How much a request asks for, by its text alone. */
export interface CallSize {
  readonly dataBytes: number;
  /** Its calls, those inside a Multicall3 in place of that one, or the addresses in its data if they are more; or the slots and codes that it reads. */
  readonly targets: number;
  /** Likewise, counting only public contracts. */
  readonly listed: number;
}

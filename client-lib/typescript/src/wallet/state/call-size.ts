/**
 * Maximum number of calls, addresses or slots in an ordinary request. A larger one is scheduled as a portfolio (bulk
 * read).
 */
export const MAX_ORDINARY = 64;

/** The size of an RPC request, estimated from its parameters without executing it. */
export interface CallSize {
  readonly dataBytes: number;
  /**
   * The number of calls (a Multicall3 counts as its subcalls) or of addresses in the calldata, whichever is greater.
   * For a direct state read, the number of slots and codes.
   */
  readonly targets: number;
  /**
   * The number of the request's targets (calls, addresses or slots) that belong to contracts on the list of public
   * contracts.
   */
  readonly listed: number;
}

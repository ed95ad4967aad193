/** Requests with up to this many targets in all are served in small waves. */
export const MAX_SMALL = 8;
/** Requests with more targets than this, such as a scan of token balances, are a portfolio and have their own queue. */
export const MAX_ORDINARY = 64;

/**
 * The size of an RPC request, estimated from its parameters without executing it. Sizes add up: the pieces into which a
 * library cuts a Multicall3 are together as large as the whole.
 */
export interface CallSize {
  /** The function that the request calls, by which the pieces of one request are recognised. */
  readonly selector: string;
  /** The contracts, slots and codes that the request is expected to read. 0 for a balance or a nonce. */
  readonly targets: number;
  /** How many of the targets are public contracts that the request reaches without code that needs a lookup. */
  readonly listed: number;
  /** Further calls to public contracts, which need no lookup where the warm-up's leaves are known. */
  readonly warmedUp: number;
}

/** Returns the size at a block for which the warm-up's leaves are not known. */
export function withoutWarmUp({ selector, targets, listed, warmedUp }: CallSize): CallSize {
  return { selector, targets: targets + warmedUp, listed: listed + warmedUp, warmedUp: 0 };
}

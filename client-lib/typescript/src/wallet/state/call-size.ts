/**
 * Maximum number of subcalls, addresses or slots in an ordinary RPC request. A larger one, such as a scan of token
 * balances, is called a portfolio and is queued separately.
 */
export const MAX_ORDINARY = 64;

/** The size of an RPC request, estimated from its parameters without executing it. */
export interface CallSize {
  readonly dataBytes: number;
  /**
   * The number of calls (a Multicall3 counts as its subcalls) or of addresses in the calldata, whichever is greater.
   * For an RPC request that needs no EVM, the number of slots and bytecodes read.
   */
  readonly targets: number;
  /**
   * How many of the RPC request's subcalls, addresses or slots belong to well-known contracts (preloaded without PIR).
   */
  readonly listed: number;
}

/**
 * Maximum number of subcalls, addresses or slots in an ordinary RPC request. A request above this limit, such as a scan
 * of token balances, is called a portfolio and is queued separately.
 */
export const MAX_ORDINARY = 64;

/** The size of an RPC request, estimated from its parameters without executing it. */
export interface CallSize {
  readonly dataBytes: number;
  /**
   * The greater of two counts: the EVM calls in the RPC request, and the addresses in their calldata. Each Multicall3
   * subcall counts as one call. For a request that needs no EVM, the number of slots and bytecodes read.
   */
  readonly targets: number;
  /**
   * How many of the targets counted above belong to the configured well-known contracts, whose code the wallet
   * preloads.
   */
  readonly listed: number;
}

import type { LogContract } from './log-contract.js';

/** Limits on how much chain history is fetched. */
export interface HistoryLimits {
  /** Maximum number of blocks to search for a transaction that this wallet did not send, or for one eth_getLogs. */
  readonly searchBlocks: number;
  /**
   * Maximum number of blocks to verify by following parent hashes back from the head. Older blocks need a trusted hash
   * from the user's light client or own node.
   */
  readonly historyBlocks: number;
  /**
   * Whether a transaction that is not found yields null instead of an error, although it may just be older than the
   * searched blocks.
   */
  readonly nullReceipts: boolean;
  /** The contracts whose older logs are taken from the upstream RPC provider, unverified. */
  readonly publicLogs: readonly LogContract[];
}

import type { Block } from '../../read/account.js';
import { BlobPrices } from '../blocks/blob-prices.js';
import { BlockStore } from '../blocks/block-store.js';
import { ChainBlocks } from '../blocks/chain-blocks.js';
import { Fees } from '../blocks/fees.js';
import { PartyBlocks } from '../blocks/party-blocks.js';
import type { Clock } from '../clock.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import type { Usage } from '../head/usage.js';
import { refused } from '../rpc/rpc-error.js';
import { BlockFollower } from './block-follower.js';
import { BlockQueries } from './block-queries.js';
import type { HistoryLimits } from './history-limits.js';
import { PublicLogs } from './public-logs.js';
import type { SentStore } from './sent-store.js';
import { TransactionQueries } from './transaction-queries.js';

/**
 * The entry point for JSON-RPC requests about blocks, logs, transactions and fees, which are answered from the blocks
 * and receipts of the PIR servers or an upstream RPC provider.
 */
export class History {
  readonly blocks: BlockQueries;
  readonly fees: Fees;
  readonly transactions: TransactionQueries;
  private readonly store: ChainBlocks;
  private readonly upstreamFollower: BlockFollower | undefined;

  constructor(
    names: NamedBlocks,
    sent: SentStore,
    limits: HistoryLimits,
    chainId: number,
    private readonly usage: Usage,
    clock: Clock,
  ) {
    const { chain, parties, trust, upstream } = names;
    const blobPrices = new BlobPrices(chainId, () => parties.chain().blobs, !trust.hasSource);
    const older = upstream && new BlockStore(chain, upstream, limits.searchBlocks);
    this.store = new ChainBlocks(
      chain,
      new PartyBlocks(parties, chain, blobPrices, older, limits.searchBlocks, clock),
      older,
    );
    this.blocks = new BlockQueries(
      names,
      this.store,
      sent,
      limits,
      upstream && new PublicLogs(upstream, chain, limits),
    );
    this.fees = new Fees(chain, this.store, blobPrices, upstream);
    this.upstreamFollower = this.store.upstream && new BlockFollower(this.store.upstream);
    this.transactions = new TransactionQueries(this.blocks, (latest) => this.keepFollowing(latest), sent);
  }

  /**
   * Returns this object, or rejects the JSON-RPC method if neither the PIR servers nor an RPC provider supply blocks.
   * At startup, waits for the PIR servers to report whether they do.
   */
  async require(method: string): Promise<History> {
    const lacksSource = (): boolean => this.store.upstream === undefined && !this.store.areFromParties;
    if (lacksSource()) {
      await this.blocks.names.head.latestOfAnyAge();
    }
    if (lacksSource()) {
      throw refused(
        method,
        "neither party serves blocks, so it needs an execution client, which will learn nothing but blocks. Set 'upstream'.",
      );
    }
    return this;
  }

  /**
   * Returns whether a filter last polled at block `number` can still get all later blocks. Also true if no server
   * supplies block bodies, since a block filter needs only headers.
   */
  canResumeAfter(latest: Block, number: number): boolean {
    const { store } = this;
    return store.upstream !== undefined || !store.areFromParties || store.isFromParties(latest, number + 1);
  }

  /**
   * Keeps prefetching blocks from the upstream RPC provider, for a pending transaction or an open log filter. Does
   * nothing if blocks come from the PIR servers, since those blocks are prefetched anyway.
   */
  keepFollowing(latest: Block): void {
    if (!this.store.areFromParties) {
      this.upstreamFollower?.keepFollowing(latest);
    }
  }

  /** Prefetches new blocks from the PIR servers if the wallet is in use. Call it periodically. */
  async followParties(latest: Block): Promise<void> {
    const { parties } = this.store;
    return this.usage.isInUse && parties.areServed ? parties.follow(latest) : parties.stopFollowing();
  }

  /**
   * Handles a new head: prefetches blocks from the upstream RPC provider, and looks for the user's pending
   * transactions. Calls must not overlap.
   */
  async follow(latest: Block): Promise<void> {
    await this.upstreamFollower?.follow(latest);
    if (this.store.areFromParties ? this.usage.isInUse : this.upstreamFollower !== undefined) {
      this.transactions.advance(latest);
    }
  }
}

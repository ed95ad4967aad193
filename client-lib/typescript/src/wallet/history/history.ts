import type { Block } from '../../read/account.js';
import { BlockStore } from '../blocks/block-store.js';
import { Fees } from '../blocks/fees.js';
import type { Upstream } from '../blocks/upstream.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { refused } from '../rpc/rpc-error.js';
import { BlockFollower } from './block-follower.js';
import { BlockQueries, type HistoryLimits } from './block-queries.js';
import { PublicLogs } from './public-logs.js';
import type { SentStore } from './sent-store.js';
import { TransactionQueries } from './transaction-queries.js';

/** All that needs an upstream. */
export class History {
  readonly blocks: BlockQueries;
  readonly fees: Fees;
  readonly follower: BlockFollower;
  readonly transactions: TransactionQueries;

  constructor(names: NamedBlocks, upstream: Upstream, sent: SentStore, limits: HistoryLimits) {
    const store = new BlockStore(names.chain, upstream, limits.searchBlocks);
    this.blocks = new BlockQueries(names, store, sent, limits, new PublicLogs(upstream, names.chain, limits));
    this.fees = new Fees(names.chain, upstream);
    this.follower = new BlockFollower(store);
    this.transactions = new TransactionQueries(this.blocks, this.follower, sent);
  }

  /** Refuses a method if there is no upstream. */
  static require(history: History | undefined, method: string): History {
    if (history === undefined) {
      throw refused(method, "it needs an execution client, which will learn nothing but blocks. Set 'upstream'.");
    }
    return history;
  }

  /** Does what a new latest block calls for. One at a time. */
  async follow(latest: Block): Promise<void> {
    await this.follower.follow(latest);
    this.transactions.advance(latest);
  }
}

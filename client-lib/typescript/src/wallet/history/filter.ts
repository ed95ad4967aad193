import { bytesToBigInt } from '@ethereumjs/util';
import { randomBytes } from '@noble/hashes/utils.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import { MAX_SUFFIX } from '../blocks/party-history.js';
import { quantity } from '../rpc/parameters.js';
import { failed, invalid } from '../rpc/rpc-error.js';
import { FilterBacklog, type Items, MAX_POLLED_BLOCKS, skippedError } from './filter-backlog.js';
import type { History } from './history.js';
import type { LogFilter } from './log-filter.js';

/**
 * Returns the filter's results for each of these consecutive blocks, which must lie within one aligned 64-block range.
 */
type Content = (latest: Block, headers: readonly BlockHeader[]) => Promise<Items[]>;

/**
 * The state of a JSON-RPC filter or subscription, which yields the blocks or logs that are new since its last poll.
 * Holds data that could identify the user.
 */
export class Filter {
  private readonly polling = new Turns(1);
  /** The last blocks that were fetched, oldest first. They never depend on what matched. */
  private fetched!: readonly Block[];
  private backlog!: FilterBacklog;

  private constructor(
    private readonly history: History,
    start: Block,
    private readonly content: Content,
    readonly logs?: LogFilter,
  ) {
    this.restartAt(start);
  }

  /** Returns an id for a filter or a subscription that no other caller can guess. */
  static newId(): string {
    return quantity(bytesToBigInt(randomBytes(16)) | (1n << 127n));
  }

  /** Creates a filter for new blocks, which reports each as `item(header)`. */
  static async ofHeaders(history: History, item: (header: BlockHeader) => unknown): Promise<Filter> {
    return new Filter(history, await history.blocks.names.head.latest(), async (_, headers) =>
      headers.map((header) => ({ make: () => [item(header)] })),
    );
  }

  /** Creates a filter for matching logs in blocks after the current latest one. */
  static async ofLogs(history: History, filter: LogFilter): Promise<Filter> {
    const { blocks } = history;
    if (filter.block !== undefined) {
      throw invalid('A filter for new logs cannot specify a block hash.');
    }
    const start = await blocks.names.head.latest();
    history.keepFollowing(start);
    const content: Content = async (latest, headers) => {
      history.keepFollowing(latest);
      const range = { first: headers[0].number, last: headers.at(-1)!.number };
      const found = await blocks.store.withReceipts(latest, range);
      return found.map((block) => ({
        ...itemsOf(filter, block.header.number, () => block),
        held: () => itemsOf(filter, block.header.number, blocks.store.hold(block)),
      }));
    };
    return new Filter(history, start, content, filter);
  }

  /**
   * Polls the filter: returns the logs removed by a reorg, then the new results. A failed poll loses no results,
   * unless it says "filter not found".
   */
  changes(): Promise<unknown[]> {
    return this.polling.run(async () => {
      const latest = await this.history.blocks.names.head.latest();
      if (!this.history.canResumeAfter(latest, this.fetched.at(-1)!.number)) {
        this.restartAt(latest);
        throw failed('filter not found: it has missed more blocks than are available without an upstream.');
      }
      try {
        await this.fetchUpTo(latest);
      } catch (error) {
        const skipped = skippedError(error);
        // Every later poll would fail at the same block.
        this.restartAt(latest);
        throw skipped;
      }
      try {
        return this.backlog.take();
      } finally {
        this.backlog.releaseBefore(latest.number - MAX_SUFFIX);
      }
    });
  }

  /** Takes the next results that earlier polls have fetched, and had no room for. Causes no traffic. */
  takeBacklog(): unknown[] {
    return this.backlog.take();
  }

  private restartAt(latest: Block): void {
    this.fetched = [latest];
    this.backlog = new FilterBacklog();
  }

  private async fetchUpTo(latest: Block): Promise<void> {
    const kept = [...this.fetched];
    while (kept.length > 0 && !(await this.verifyCanonical(kept.at(-1)!, latest))) {
      kept.pop();
    }
    const first = kept.length > 0 ? kept.at(-1)!.number + 1 : Math.min(this.fetched[0].number, latest.number);
    const items: Items[] = [];
    for (const piece of piecesOf({ first, last: Math.min(latest.number, first + MAX_POLLED_BLOCKS - 1) })) {
      const headers = await this.history.blocks.names.chain.headers(latest, piece);
      kept.push(...headers);
      items.push(...(await this.content(latest, headers)));
    }
    this.fetched = kept.slice(-MAX_POLLED_BLOCKS);
    this.backlog.replaceFrom(first, items);
  }

  private async verifyCanonical({ number, hash }: Block, latest: Block): Promise<boolean> {
    const next = number < latest.number ? await this.history.blocks.names.chain.header(latest, number + 1) : undefined;
    return hash === (next?.parentHash ?? latest.hash);
  }
}

function itemsOf(filter: LogFilter, number: number, block: () => BlockReceipts): Items {
  return { make: (size) => (filter.covers(number) ? filter.select(block(), size) : []) };
}

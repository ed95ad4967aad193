import { bytesToBigInt } from '@ethereumjs/util';
import { randomBytes } from '@noble/hashes/utils.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { only, piecesOf } from '../blocks/block-range.js';
import type { BlockReceipts } from '../blocks/block-receipts.js';
import { MAX_SUFFIX } from '../blocks/party-history.js';
import { quantity } from '../rpc/parameters.js';
import { asProviderError, failed, invalid, SkippedBlocks, TooLarge } from '../rpc/rpc-error.js';
import { FilterBacklog, type Items, MAX_POLLED_BLOCKS } from './filter-backlog.js';
import type { History } from './history.js';
import type { LogFilter } from './log-filter.js';

type Link = Pick<Block, 'number' | 'hash'>;

/** A filter gives up blocks that it has failed to get at this many heads. Its failures may have gone unseen. */
const MAX_FAILED_HEADS = 25;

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
  private fetched!: readonly Link[];
  private backlog!: FilterBacklog;
  /** The hashes of the latest blocks at which polls have failed since the last success. */
  private readonly failedHeads = new Set<string>();

  private constructor(
    private readonly history: History,
    start: Block,
    private readonly content: Content,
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
    if (filter.to === 'safe' || filter.to === 'finalized') {
      throw invalid('A filter for new logs cannot wait for safe or finalized blocks. Use eth_getLogs.');
    }
    const start = await blocks.names.head.latest();
    history.keepFollowing(start);
    const content: Content = async (latest, headers) => {
      history.keepFollowing(latest);
      const range = { first: headers[0].number, last: headers.at(-1)!.number };
      const found = await blocks.store.blocksForFilter(latest, range);
      return found.map((block) => ({
        ...itemsOf(filter, block.header.number, () => block),
        held: () => itemsOf(filter, block.header.number, blocks.store.parties.memory.hold(block)),
      }));
    };
    return new Filter(history, start, content);
  }

  /**
   * Polls the filter: returns the logs removed by a reorg, then the new results. A failed poll loses no results,
   * unless it throws SkippedBlocks.
   */
  changes(signal?: AbortSignal): Promise<unknown[]> {
    return this.polling.run(async () => {
      const latest = await this.history.blocks.names.head.latest();
      await this.catchUp(latest);
      try {
        if (signal?.aborted) {
          throw failed('The caller disconnected.');
        }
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

  /** Stops keeping blocks alive beyond the bound that all filters share. Call it once polls have stopped. */
  rest(): void {
    this.backlog.holdBefore(Infinity);
  }

  private restartAt(latest: Block): void {
    // A reorg may go deeper than this block.
    const before = this.history.blocks.names.chain.cachedAncestry(latest.hash, MAX_POLLED_BLOCKS - 1);
    const parents = before.map(({ number, parentHash }) => ({ number: number - 1, hash: parentHash }));
    this.fetched = [...parents.filter(({ number }) => number >= 0).reverse(), latest];
    this.backlog = new FilterBacklog();
    this.failedHeads.clear();
  }

  private async catchUp(latest: Block): Promise<void> {
    try {
      await this.fetchUpTo(latest);
      this.failedHeads.clear();
    } catch (error) {
      const isFinal = error instanceof SkippedBlocks || error instanceof TooLarge;
      if (!isFinal && this.failedHeads.add(latest.hash).size < MAX_FAILED_HEADS) {
        throw error;
      }
      // Every later poll would fail at the same block.
      this.restartAt(latest);
      throw error instanceof SkippedBlocks ? error : new SkippedBlocks((asProviderError(error) as Error).message);
    }
  }

  private async fetchUpTo(latest: Block): Promise<void> {
    const { store } = this.history.blocks;
    if (!store.canCatchUp(latest, this.fetched.at(-1)!.number + 1)) {
      throw new SkippedBlocks(
        store.chain.hasCoverTraffic
          ? 'It has missed more than cover traffic fetches.'
          : "It has missed more than the parties serve. Set 'upstream' for older ones.",
      );
    }
    const kept = [...this.fetched];
    while (kept.length > 0 && !(await this.verifyCanonical(kept.at(-1)!, latest))) {
      kept.pop();
    }
    if (kept.length === 0) {
      throw new SkippedBlocks('A reorg has replaced all blocks that it knew.');
    }
    const first = kept.at(-1)!.number + 1;
    const items: Items[] = [];
    for (const piece of piecesOf({ first, last: Math.min(latest.number, first + MAX_POLLED_BLOCKS - 1) })) {
      const headers = await store.headersForFilter(latest, piece);
      kept.push(...headers);
      items.push(...(await this.content(latest, headers)));
    }
    this.fetched = kept.slice(-MAX_POLLED_BLOCKS);
    this.backlog.replaceFrom(first, items);
  }

  private async verifyCanonical({ number, hash }: Link, latest: Block): Promise<boolean> {
    const [next] =
      number < latest.number ? await this.history.blocks.store.headersForFilter(latest, only(number + 1)) : [];
    return hash === (next?.parentHash ?? latest.hash);
  }
}

function itemsOf(filter: LogFilter, number: number, block: () => BlockReceipts): Items {
  return { make: (size, first, end) => (filter.covers(number) ? filter.page(block(), size, first, end) : []) };
}

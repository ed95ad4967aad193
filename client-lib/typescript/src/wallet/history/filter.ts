import { bytesToBigInt } from '@ethereumjs/util';
import { randomBytes } from '@noble/hashes/utils.js';
import type { Block } from '../../read/account.js';
import { Turns } from '../../turns.js';
import type { BlockHeader } from '../../view/block-header.js';
import { AnswerSize } from '../blocks/answer-size.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { NamedBlocks } from '../head/named-blocks.js';
import { quantity } from '../rpc/parameters.js';
import { failed, invalid, TooLarge } from '../rpc/rpc-error.js';
import type { History } from './history.js';
import type { LogFilter } from './log-filter.js';

/** Maximum number of blocks per filter poll, and the deepest reorg for which logs are reported as removed. */
const MAX_BLOCKS = 2 * ALIGNED;

/** A filter poll stops after the block that brings its result to this many logs or headers. */
const MAX_ITEMS = 10_000;

/** Recomputes a filter's results for one block on demand, so that no filter stores its own copy of the logs. */
type Items = (size: AnswerSize) => unknown[];

/**
 * Returns the filter's results for each of these consecutive blocks, which must lie within one aligned 64-block range.
 */
type Content = (latest: Block, headers: readonly BlockHeader[]) => Promise<Items[]>;

const NONE: Items = () => [];

/**
 * The state of a JSON-RPC filter or subscription, which yields the blocks or logs that are new since its last poll.
 * Holds data that could identify the user.
 */
export class Filter {
  private readonly polling = new Turns(1);
  private delivered: readonly { readonly block: Block; readonly logs: Items }[];

  private constructor(
    private readonly history: History,
    start: Block,
    private readonly content: Content,
    readonly logs?: LogFilter,
  ) {
    this.delivered = [{ block: start, logs: NONE }];
  }

  private get names(): NamedBlocks {
    return this.history.blocks.names;
  }

  /** Returns an id for a filter or a subscription that no other caller can guess. */
  static newId(): string {
    return quantity(bytesToBigInt(randomBytes(16)) | (1n << 127n));
  }

  /** Creates a filter for new blocks, which reports each as `item(header)`. */
  static async ofHeaders(history: History, item: (header: BlockHeader) => unknown): Promise<Filter> {
    return new Filter(history, await history.blocks.names.head.latest(), async (_, headers) =>
      headers.map((header) => () => [item(header)]),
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
      const range = { first: headers[0].number, last: headers[headers.length - 1].number };
      const found = await blocks.store.withReceipts(latest, range);
      return found.map((block) => (size) => (filter.covers(block.header.number) ? filter.select(block, size) : []));
    };
    return new Filter(history, start, content, filter);
  }

  /**
   * Polls the filter: returns the logs removed by a reorg, then the new results. A failed poll loses no results,
   * unless it says "filter not found".
   */
  changes(): Promise<unknown[]> {
    return this.polling.run(async () => {
      const latest = await this.names.head.latest();
      if (!this.history.canResumeAfter(latest, this.delivered[this.delivered.length - 1].block.number)) {
        this.delivered = [{ block: latest, logs: NONE }];
        throw failed('filter not found: it has missed more blocks than are available without an upstream.');
      }
      try {
        return await this.changesUpTo(latest);
      } catch (error) {
        if (!(error instanceof TooLarge)) {
          throw error;
        }
        // Every later poll would fail at the same block.
        this.delivered = [{ block: latest, logs: NONE }];
        throw skippedError(error);
      }
    });
  }

  private async changesUpTo(latest: Block): Promise<unknown[]> {
    const kept = [...this.delivered];
    const removed: Items[] = [];
    while (kept.length > 0 && !(await this.verifyCanonical(kept[kept.length - 1].block, latest))) {
      removed.unshift(kept.pop()!.logs);
    }
    const first =
      kept.length > 0 ? kept.at(-1)!.block.number + 1 : Math.min(this.delivered[0].block.number, latest.number);
    // All blocks are fetched first, since too many matches must not change the traffic.
    const headers: BlockHeader[] = [];
    const items: Items[] = [];
    for (const piece of piecesOf({ first, last: Math.min(latest.number, first + MAX_BLOCKS - 1) })) {
      const some = await this.names.chain.headers(latest, piece);
      headers.push(...some);
      items.push(...(await this.content(latest, some)));
    }
    const size = new AnswerSize();
    let changes: unknown[] = removed
      .flatMap((logs) => logs(size))
      .map((log) => Object.assign(log as Json, { removed: true }));
    const maxLength = changes.length + MAX_ITEMS;
    let gap: TooLarge | undefined;
    for (let i = 0; i < headers.length && changes.length < maxLength && (i === 0 || !size.isLarge); i++) {
      const made = orTooLarge(() => items[i](size));
      // A poll reports either results or a gap, and leaves the other to the next.
      if (made instanceof TooLarge ? changes.length > 0 : gap !== undefined) {
        break;
      }
      gap = made instanceof TooLarge ? made : undefined;
      const logs = made instanceof TooLarge ? [] : made;
      changes = changes.concat(logs);
      kept.push({ block: headers[i], logs: this.logs && logs.length > 0 ? items[i] : NONE });
    }
    this.delivered = kept.slice(-MAX_BLOCKS);
    if (gap !== undefined) {
      throw skippedError(gap);
    }
    return changes;
  }

  private async verifyCanonical({ number, hash }: Block, latest: Block): Promise<boolean> {
    const next = number < latest.number ? await this.names.chain.header(latest, number + 1) : undefined;
    return hash === (next?.parentHash ?? latest.hash);
  }
}

function orTooLarge(make: () => unknown[]): unknown[] | TooLarge {
  try {
    return make();
  } catch (error) {
    if (error instanceof TooLarge) {
      return error;
    }
    throw error;
  }
}

function skippedError({ message }: TooLarge): Error {
  return failed(`filter not found: it has skipped blocks. ${message}`);
}

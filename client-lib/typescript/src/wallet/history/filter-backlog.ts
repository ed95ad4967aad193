import { AnswerSize } from '../blocks/answer-size.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import { SkippedBlocks, TooLarge } from '../rpc/rpc-error.js';

/** Maximum number of blocks per filter poll, and the deepest reorg for which logs are reported as removed. */
export const MAX_POLLED_BLOCKS: number = 2 * ALIGNED;

/** Waiting blocks outlive their cache, so a reader that falls further behind loses the oldest. */
const MAX_WAITING_BLOCKS = 2 * MAX_POLLED_BLOCKS;

/** A filter poll stops after the block that brings its result to this many logs or headers. */
const MAX_ITEMS = 10_000;

/** Recomputes a filter's results for one block on demand, so that no filter stores its own copy of the logs. */
export interface Items {
  /** Returns the logs with indexes from `first` to before `end`, until the answer is half full; or the header. */
  make(size: AnswerSize, first: number, end: number): unknown[];
  /** Returns the same results, from a block that counts towards a common bound. */
  held?(): Items;
}

/** A block's results. The indexes bound its logs, since those of a large block may take several polls. */
interface Entry {
  readonly number: number;
  readonly items: Items;
  readonly first: number;
  readonly end: number;
}

/**
 * The results that a filter has fetched and not yet reported. How fast they leave depends on what matched, so this class
 * fetches nothing, and nothing that fetches may depend on it.
 */
export class FilterBacklog {
  private waiting: Entry[] = [];
  /** The recent blocks whose results were reported. */
  private reported: Entry[] = [];
  /** Those of them that a reorg has replaced since. */
  private removed: Entry[] = [];

  /** Replaces all blocks from number `first` on by these consecutive ones. */
  replaceFrom(first: number, blocks: readonly Items[]): void {
    this.removed.unshift(...this.reported.filter(({ number }) => number >= first));
    this.reported = this.reported.filter(({ number }) => number < first && number >= first - MAX_POLLED_BLOCKS);
    this.waiting = this.waiting
      .filter(({ number }) => number < first)
      .concat(blocks.map((items, i) => ({ number: first + i, items, first: 0, end: Infinity })));
  }

  /** Stops keeping older blocks alive: no reorg reaches the reported ones, and the waiting ones get a common bound. */
  releaseBefore(first: number): void {
    this.reported = this.reported.filter(({ number }) => number >= first);
    this.holdBefore(first);
  }

  /** Subjects the blocks before this one to the common bound. */
  holdBefore(number: number): void {
    const held = (one: Entry): Entry =>
      one.number < number ? { ...one, items: one.items.held?.() ?? one.items } : one;
    this.reported = this.reported.map(held);
    this.removed = this.removed.map(held);
    this.waiting = this.waiting.map(held);
  }

  /** Returns the logs removed by a reorg, then as many new results as fit an answer. Throws where it skips blocks. */
  take(): unknown[] {
    if (this.waiting.length > MAX_WAITING_BLOCKS) {
      // This leaves room for the next poll's blocks, which would otherwise fail it too.
      this.waiting = this.waiting.slice(-MAX_POLLED_BLOCKS);
      throw new SkippedBlocks(`It fell ${MAX_WAITING_BLOCKS} blocks behind. Poll more often, or ask for fewer logs.`);
    }
    const size = new AnswerSize();
    let changes: unknown[] = [];
    let gap: Error | undefined;
    // A poll reports either results or a gap, and leaves the other to the next.
    for (let i = 0; changes.length < MAX_ITEMS && (i === 0 || !size.isLarge); i++) {
      const queue = this.removed.length > 0 ? this.removed : this.waiting;
      if (queue.length === 0) {
        break;
      }
      try {
        const made = queue[0].items.make(size, queue[0].first, queue[0].end) as Json[];
        if (gap !== undefined) {
          break;
        }
        changes = changes.concat(queue === this.removed ? asRemoved(made) : made);
        this.advance(queue, made, size);
      } catch (error) {
        if (changes.length > 0) {
          break;
        }
        gap = skippedError(error);
        queue.shift();
      }
    }
    if (gap !== undefined) {
      throw gap;
    }
    return changes;
  }

  /** Takes these results off the queue's first block. */
  private advance(queue: Entry[], made: readonly Json[], size: AnswerSize): void {
    const entry = queue.shift()!;
    const end = size.isHalfFull ? Number(made.at(-1)!.logIndex) + 1 : entry.end;
    if (end < entry.end) {
      queue.unshift({ ...entry, first: end });
    }
    if (queue === this.waiting && made.length > 0) {
      this.reported.push({ ...entry, end });
    }
  }
}

function asRemoved(items: readonly Json[]): Json[] {
  return items.filter((item) => item.removed === false).map((log) => Object.assign(log, { removed: true }));
}

/** Returns the error for blocks that are skipped for their size. Throws any other cause, after which the poll can be repeated. */
function skippedError(error: unknown): Error {
  if (!(error instanceof TooLarge)) {
    throw error;
  }
  return new SkippedBlocks(error.message);
}

import { AnswerSize } from '../blocks/answer-size.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import { TooLarge } from '../rpc/rpc-error.js';

/** Maximum number of blocks per filter poll, and the deepest reorg for which logs are reported as removed. */
export const MAX_POLLED_BLOCKS: number = 2 * ALIGNED;

/** Waiting blocks outlive their cache, so a reader that falls further behind loses the oldest. */
const MAX_WAITING_BLOCKS = 2 * MAX_POLLED_BLOCKS;

/** A filter poll stops after the block that brings its result to this many logs or headers. */
const MAX_ITEMS = 10_000;

/** Recomputes a filter's results for one block on demand, so that no filter stores its own copy of the logs. */
export interface Items {
  make(size: AnswerSize): unknown[];
  /** Returns the same results, from a block that counts towards a common bound. */
  held?(): Items;
}

interface Entry {
  readonly number: number;
  readonly items: Items;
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
      .concat(blocks.map((items, i) => ({ number: first + i, items })));
  }

  /** Stops keeping older blocks alive: no reorg reaches the reported ones, and the waiting ones get a common bound. */
  releaseBefore(first: number): void {
    this.reported = this.reported.filter(({ number }) => number >= first);
    this.waiting = this.waiting.map(({ number, items }) => ({
      number,
      items: number < first ? (items.held?.() ?? items) : items,
    }));
  }

  /** Returns the logs removed by a reorg, then as many new results as fit an answer. Throws where it skips blocks. */
  take(): unknown[] {
    if (this.waiting.length > MAX_WAITING_BLOCKS) {
      // This leaves room for the next poll's blocks, which would otherwise fail it too.
      this.waiting = this.waiting.slice(-MAX_POLLED_BLOCKS);
      throw skippedError(
        new TooLarge(`It fell ${MAX_WAITING_BLOCKS} blocks behind. Poll more often, or ask for fewer logs.`),
      );
    }
    const size = new AnswerSize();
    let changes = asRemoved(this.removed.splice(0), size);
    const maxLength = changes.length + MAX_ITEMS;
    let gap: Error | undefined;
    // A poll reports either results or a gap, and leaves the other to the next.
    for (let i = 0; this.waiting.length > 0 && changes.length < maxLength && (i === 0 || !size.isLarge); i++) {
      try {
        const made = this.waiting[0].items.make(size);
        if (gap !== undefined) {
          break;
        }
        if (made.length > 0) {
          changes = changes.concat(made);
          this.reported.push(this.waiting[0]);
        }
      } catch (error) {
        if (changes.length > 0) {
          break;
        }
        gap = skippedError(error);
      }
      this.waiting.shift();
    }
    if (gap !== undefined) {
      throw gap;
    }
    return changes;
  }
}

function asRemoved(blocks: readonly Entry[], size: AnswerSize): unknown[] {
  try {
    return blocks
      .flatMap(({ items }) => items.make(size) as Json[])
      .filter((item) => item.removed === false)
      .map((log) => Object.assign(log, { removed: true }));
  } catch (error) {
    throw skippedError(error);
  }
}

/** Returns the error for blocks that are skipped for their size. Throws any other cause, after which the poll can be repeated. */
export function skippedError(error: unknown): Error {
  if (!(error instanceof TooLarge)) {
    throw error;
  }
  return new TooLarge(`filter not found: it has skipped blocks. ${error.message}`);
}

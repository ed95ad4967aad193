import { failed, TooLarge } from '../rpc/rpc-error.js';

export const MAX_ANSWER_MEBIBYTES = 64;
/** What a decoded log takes beside its hex digits. */
const LOG_BYTES = 1024;
/** An answer of this size is built however busy the provider is, and takes no room from others. */
const SMALL_BYTES = 256 << 10;
const MAX_SHARED_BYTES = 100 << 20;
/** The bytes that each unfinished answer takes of the shared memory, in all providers of this thread. */
const held = new Map<AnswerSize, number>();

/** Bounds the memory of the logs in one answer. A block can have 25 MB of logs, or half a million empty ones. */
export class AnswerSize {
  private bytes = 0;

  /** Builds an answer that waits while it holds logs, and so shares the memory with others. */
  static async shared<T>(build: (size: AnswerSize) => Promise<T>): Promise<T> {
    const size = new AnswerSize();
    held.set(size, 0);
    try {
      return await build(size);
    } finally {
      size.release();
    }
  }

  release(): void {
    held.delete(this);
  }

  get isExceeded(): boolean {
    return this.bytes > MAX_ANSWER_MEBIBYTES << 20;
  }

  /** Whether the logs of another large block might not fit. */
  get isLarge(): boolean {
    return this.bytes > (MAX_ANSWER_MEBIBYTES << 20) / 8;
  }

  /** Whether a filter leaves the rest of a block's logs to its next poll. */
  get isHalfFull(): boolean {
    return this.bytes > (MAX_ANSWER_MEBIBYTES << 20) / 2;
  }

  /** Counts logs before they are decoded, and throws if they do not fit. */
  add(logs: number, rlpBytes: number): void {
    this.bytes += LOG_BYTES * logs + 2 * rlpBytes;
    if (this.isExceeded) {
      throw new TooLarge(
        `The answer has more than ${MAX_ANSWER_MEBIBYTES} MiB of logs. Ask for single receipts, or for the logs of ` +
          'fewer contracts.',
      );
    }
    if (this.bytes > SMALL_BYTES && held.has(this)) {
      held.set(this, this.bytes - SMALL_BYTES);
      if ([...held.values()].reduce((sum, one) => sum + one) > MAX_SHARED_BYTES) {
        throw failed('Too many large answers are in memory. Try again, with fewer requests at a time.');
      }
    }
  }
}

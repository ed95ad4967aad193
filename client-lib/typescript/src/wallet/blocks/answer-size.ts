import { TooLarge } from '../rpc/rpc-error.js';

export const MAX_ANSWER_MEBIBYTES = 64;
/** What a decoded log takes beside its hex digits. */
const LOG_BYTES = 1024;

/** Bounds the memory of the logs in one answer. A block can have 25 MB of logs, or half a million empty ones. */
export class AnswerSize {
  private bytes = 0;

  get isExceeded(): boolean {
    return this.bytes > MAX_ANSWER_MEBIBYTES << 20;
  }

  /** Whether the logs of another large block might not fit. */
  get isLarge(): boolean {
    return this.bytes > (MAX_ANSWER_MEBIBYTES << 20) / 8;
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
  }
}

import { MorphogenError } from '../failure.js';

export const DEFAULT_MAX_AGE_SECONDS = 120;

/**
 * The `latest` block is stale if it lags the user's light client or execution client by more than this many blocks, or
 * if that client lags the parties by at least this many.
 */
export const MAX_LAG = 8;

/**
 * Decides whether a block is fresh enough to count as the latest. It must be neither too old nor too far behind a source
 * of headers.
 */
export class FreshnessRule {
  /** 0 for no limit. */
  readonly maxAgeSeconds: number;

  /** @param ifAgeIsUnknown the sentence that tells the user what to do about a block without a time */
  constructor(
    private readonly ifAgeIsUnknown: string,
    maxAgeSeconds = DEFAULT_MAX_AGE_SECONDS,
  ) {
    if (!(maxAgeSeconds >= 0)) {
      throw new MorphogenError('REQUEST_INVALID', 'maxAgeSeconds: must be a number of seconds, or 0 for no limit.');
    }
    this.maxAgeSeconds = Number(maxAgeSeconds);
  }

  /**
   * Returns why a block is stale; nothing if it is fresh.
   *
   * @param time the block's, in seconds since 1970
   * @param sourceNumber the newest block of the source of headers; 0 if there is none
   */
  staleness(number: number, time: number | undefined, sourceNumber: number, nowMillis: number): string | undefined {
    const behind = sourceNumber - number;
    if (behind > MAX_LAG) {
      return (
        `The latest block, ${number}, is ${behind} blocks behind the source of headers: a party lags, or answers too ` +
        'slowly. If it persists, inform both operators.'
      );
    }
    if (this.maxAgeSeconds === 0) {
      return undefined;
    }
    if (time === undefined) {
      return (
        `The age of block ${number} is unknown: the parties do not serve its header, and the source of headers gives no timestamp. ` +
        this.ifAgeIsUnknown
      );
    }
    return nowMillis / 1000 - time <= this.maxAgeSeconds
      ? undefined
      : `The latest block, ${number}, is dated ${new Date(time * 1000).toISOString()}, more than ${this.maxAgeSeconds} s ` +
          `ago by this machine's clock, which says ${new Date(nowMillis).toISOString()}. If that is wrong, correct ` +
          'the clock. Otherwise a party is still catching up, or the chain, a party or the source of headers has stalled.';
  }
}

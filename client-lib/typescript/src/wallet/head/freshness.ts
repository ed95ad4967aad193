import { invalid } from '../rpc/rpc-error.js';
import { type Head, MAX_LAG } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** Number of blocks behind the head at which the parties usually stop serving a block's state. */
export const STATE_WINDOW_BLOCKS = 32;
export const DEFAULT_MAX_AGE_SECONDS = 120;

/**
 * Decides whether a block is fresh enough to serve as `latest`. The block must be neither too old nor too far behind
 * the user's light client or execution client.
 */
export class Freshness {
  private readonly maxAgeSeconds: number;

  constructor(
    private readonly trust: HeaderTrust,
    maxAgeSeconds = DEFAULT_MAX_AGE_SECONDS,
  ) {
    if (!(maxAgeSeconds >= 0)) {
      throw invalid('maxAgeSeconds: must be a number of seconds, or 0 for no limit.');
    }
    this.maxAgeSeconds = Number(maxAgeSeconds);
  }

  /**
   * Returns an error message if the parties' latest block is too old, or too far behind the user's light client or
   * execution client.
   */
  staleness({ latest: { number }, time }: Head, nowMillis: number): string | undefined {
    const behind = this.trust.newestNumber - number;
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
        `The age of block ${number} is unknown: the parties do not serve its header, and the source of headers gives no timestamp.` +
        " Set 'upstream'."
      );
    }
    return nowMillis / 1000 - time <= this.maxAgeSeconds
      ? undefined
      : `The latest block, ${number}, is dated ${new Date(time * 1000).toISOString()}, more than ${this.maxAgeSeconds} s ` +
          `ago by this machine's clock, which says ${new Date(nowMillis).toISOString()}. If that is wrong, correct ` +
          'the clock. Otherwise the chain, a party or the source of headers has stalled.';
  }
}

import { invalid } from '../rpc/rpc-error.js';
import type { Head } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** How many blocks the latest one may be behind a source of headers. A source must be closer than this to the parties. */
export const MAX_LAG = 8;
/** So many blocks behind the newest one, a block has left the usual window. */
export const GONE_DEPTH = 32;
/** Cover traffic names the same latest block for so many ticks. */
export const COVER_TICKS = 16;

/** Decides whether a block may be called the latest. */
export class Freshness {
  private readonly maxAgeSeconds: number;
  private readonly maxLag: number;

  /** Under cover traffic, both limits allow for the ticks in which the latest block stands still, and the one that moves it. */
  constructor(
    private readonly trust: HeaderTrust,
    maxAgeSeconds = 120,
    coverSeconds = 0,
  ) {
    if (!(maxAgeSeconds >= 0)) {
      throw invalid('maxAgeSeconds: must be a number of seconds, or 0 for no limit.');
    }
    this.maxAgeSeconds = maxAgeSeconds && Number(maxAgeSeconds) + coverSeconds * (COVER_TICKS + 1);
    this.maxLag = MAX_LAG + (coverSeconds && GONE_DEPTH);
  }

  /** Returns why a head's latest block is refused at this time, if it is. */
  staleness({ latest: { number }, time }: Head, nowMillis: number): string | undefined {
    const behind = this.trust.newestNumber - number;
    if (behind > this.maxLag) {
      return (
        `The latest block, ${number}, is ${behind} blocks behind the source of headers: a party lags, or answers too ` +
        'slowly. If that lasts, inform both operators.'
      );
    }
    if (this.maxAgeSeconds === 0) {
      return undefined;
    }
    if (time === undefined) {
      return (
        `The age of block ${number} is unknown: the parties do not serve its header, and the source of headers does ` +
        "not tell its time. Set 'upstream', or maxAgeSeconds to 0."
      );
    }
    return nowMillis / 1000 - time <= this.maxAgeSeconds
      ? undefined
      : `The latest block, ${number}, is of ${new Date(time * 1000).toISOString()}, more than ${this.maxAgeSeconds} s ` +
          "ago: the chain, a party or the source of headers stands still, or this machine's clock is wrong. For a " +
          'test chain, set maxAgeSeconds to 0.';
  }
}

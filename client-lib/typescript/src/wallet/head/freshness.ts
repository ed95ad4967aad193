import { invalid } from '../rpc/rpc-error.js';
import type { Head } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** How many blocks the latest one may be behind a source of headers. A source must be closer than this to the parties. */
export const MAX_LAG = 8;

/** Decides whether a block may be called the latest. */
export class Freshness {
  constructor(
    private readonly trust: HeaderTrust,
    private readonly maxAgeSeconds = 120,
  ) {
    if (!(maxAgeSeconds >= 0)) {
      throw invalid('maxAgeSeconds: must be a number of seconds, or 0 for no limit.');
    }
  }

  /** Returns why a head's latest block is refused at this time, if it is. */
  staleness({ latest: { number }, time }: Head, nowMillis: number): string | undefined {
    const behind = this.trust.newestNumber - number;
    if (behind > MAX_LAG) {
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

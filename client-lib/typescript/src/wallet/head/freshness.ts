import { FreshnessRule } from '../../view/freshness-rule.js';
import type { Head } from './head.js';
import type { HeaderTrust } from './header-trust.js';

/** Number of blocks behind the head at which the parties usually stop serving a block's state. */
export const STATE_WINDOW_BLOCKS = 32;

/** Applies the rule of freshness to the wallet's head. */
export class Freshness {
  private readonly rule: FreshnessRule;

  constructor(
    private readonly trust: HeaderTrust,
    maxAgeSeconds?: number,
  ) {
    this.rule = new FreshnessRule("Set 'upstream'.", maxAgeSeconds);
  }

  /**
   * Returns an error message if the parties' latest block is too old, or too far behind the user's light client or
   * execution client.
   */
  staleness({ latest: { number }, time }: Head, nowMillis: number): string | undefined {
    return this.rule.staleness(number, time, this.trust.newestNumber, nowMillis);
  }
}

import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Whether the wallet is in use. Lists and blocks are followed by this one clock, so that their traffic does not tell a read
 * of state from a wait for a receipt.
 */
export class Usage {
  private last = -Infinity;

  constructor(private readonly clock: Clock) {}

  get isInUse(): boolean {
    return this.clock.now() - this.last < IDLE_TIMEOUT_MILLIS;
  }

  /** Notes a call of the wallet. */
  note(): void {
    this.last = this.clock.now();
  }
}

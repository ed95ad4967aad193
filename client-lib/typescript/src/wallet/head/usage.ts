import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Whether the wallet is in use. Lists and blocks are followed by this one clock, so that their traffic does not tell a read
 * of state from a wait for a receipt.
 */
export class Usage {
  /** How often the wallet has come into use. */
  period = 0;
  private last = -Infinity;

  /** @param isCovered whether there is cover traffic, under which the wallet is always in use */
  constructor(
    private readonly clock: Clock,
    private readonly isCovered: boolean,
  ) {}

  get isInUse(): boolean {
    return this.isCovered || this.clock.now() - this.last < IDLE_TIMEOUT_MILLIS;
  }

  /** Notes a call of the wallet. */
  note(): void {
    this.period += this.isInUse ? 0 : 1;
    this.last = this.clock.now();
  }
}

import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Tracks whether the wallet is active: it has made a call in the last ten minutes. Prefetching of state diffs and of
 * blocks shares this one idle timeout, so the traffic does not reveal whether the user reads state or awaits a receipt.
 */
export class Usage {
  /** How many times the wallet has gone from idle to active. */
  period = 0;
  private last = -Infinity;

  /** @param hasCoverTraffic whether constant-rate cover traffic is on, in which case the wallet never counts as idle */
  constructor(
    private readonly clock: Clock,
    private readonly hasCoverTraffic: boolean,
  ) {}

  get isInUse(): boolean {
    return this.hasCoverTraffic || this.clock.now() - this.last < IDLE_TIMEOUT_MILLIS;
  }

  /** Records a call from the wallet, which restarts the idle timeout. */
  note(): void {
    this.period += this.isInUse ? 0 : 1;
    this.last = this.clock.now();
  }
}

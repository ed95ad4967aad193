import type { Clock } from '../clock.js';

/** A longer time between two ticks means sleep. Browsers run the timers of a hidden tab once a minute. */
const MIN_SLEEP_MILLIS = 90_000;
const STEP_MILLIS = 250;

/**
 * Lets requests wait for the network after the machine has slept. A wallet refreshes as soon as the lid opens, when the
 * latest block is stale and nothing is wrong. Only this machine's clocks begin such a wait, so no party can.
 */
export class WakeUp {
  private tickedAt: number;
  private graceEnd = -Infinity;

  constructor(
    private readonly graceMillis: number,
    private readonly clock: Clock,
  ) {
    this.tickedAt = clock.wallTime();
  }

  /** Notices sleep by the wall clock, since the monotonic one stops on some systems. Call periodically. */
  tick(): void {
    const time = this.clock.wallTime();
    if (time - this.tickedAt > MIN_SLEEP_MILLIS) {
      this.graceEnd = this.clock.now() + this.graceMillis;
    }
    this.tickedAt = time;
  }

  /** Waits until `latest` succeeds, but only within the grace period after sleep. */
  async await(latest: () => Promise<unknown>): Promise<void> {
    this.tick();
    while (this.clock.now() < this.graceEnd) {
      try {
        await latest();
        return;
      } catch {
        await new Promise<void>((go) => this.clock.after(STEP_MILLIS, go));
      }
    }
  }
}

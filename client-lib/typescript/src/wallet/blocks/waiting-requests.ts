import type { Clock } from '../clock.js';

/** Timeout of a rate-limited request: below the 30 s after which most wallets give up. */
export const MAX_WAIT_MILLIS = 24_000;
const MAX_BACKGROUND_MILLIS = 120_000;
const MAX_IN_BACKGROUND = 256;

/**
 * Tracks wallet requests that wait for the upstream RPC provider. A request that the rate limit delays too long times
 * out, but its work continues in the background, so that a retry makes progress.
 */
export class WaitingRequests {
  private readonly waits = new Set<{ readonly since: number; readonly end: () => void }>();
  private inBackground = 0;
  private lastLeftAt = 0;

  constructor(private readonly clock: Clock) {}

  /** Resolves with true when `work` settles, or with false if it times out behind the RPC provider's rate limit. */
  awaitInTime(work: Promise<unknown>): Promise<boolean> {
    return new Promise((resolve) => {
      const wait = { since: this.clock.now(), end: (): void => resolve(false) };
      const ended = (): void => {
        this.inBackground -= this.waits.delete(wait) ? 0 : 1;
        resolve(true);
      };
      this.waits.add(wait);
      work.then(ended, ended);
    });
  }

  /** Times out the requests that have waited too long. Called only while the rate limiter is delaying calls. */
  expire(): void {
    for (const wait of this.waits) {
      if (this.clock.now() - wait.since >= MAX_WAIT_MILLIS) {
        this.waits.delete(wait);
        this.inBackground++;
        this.lastLeftAt = this.clock.now();
        wait.end();
      }
    }
  }

  /**
   * Returns whether to cancel the background tasks of timed-out requests: there are too many, or the wallet has stopped
   * retrying.
   */
  shouldCancelBackgroundWork(): boolean {
    const isAbandoned = this.waits.size === 0 && this.clock.now() - this.lastLeftAt > MAX_BACKGROUND_MILLIS;
    return this.inBackground > (isAbandoned ? 0 : MAX_IN_BACKGROUND);
  }
}

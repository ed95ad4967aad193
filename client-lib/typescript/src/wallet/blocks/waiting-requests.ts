import type { Clock } from '../clock.js';

/**
 * How long a JSON-RPC request may wait for the upstream's rate limit: less than the 30 s after which most wallets give
 * up.
 */
export const MAX_WAIT_MILLIS = 24_000;
const MAX_BACKGROUND_MILLIS = 120_000;
const MAX_IN_BACKGROUND = 256;

/**
 * Tracks the wallet's JSON-RPC requests that wait for the upstream. A request times out if the upstream's rate limit
 * causes a long delay. The request's fetches continue in the background, so the wallet's retry can reuse the results.
 */
export class WaitingRequests {
  private readonly waits = new Set<{ readonly since: number; readonly end: () => void }>();
  private inBackground = 0;
  private lastLeftAt = 0;

  constructor(private readonly clock: Clock) {}

  /** Resolves with true when `work` settles, or with false if the upstream's rate limit delays `work` too long. */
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

  /**
   * Times out the wallet's JSON-RPC requests that have waited too long for the upstream. The rate limiter runs this
   * check only while delaying calls to the upstream.
   */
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
   * Returns whether to cancel the background fetches of timed-out JSON-RPC requests. True if too many such requests are
   * still running, or if the wallet has stopped retrying.
   */
  shouldCancelBackgroundWork(): boolean {
    const isAbandoned = this.waits.size === 0 && this.clock.now() - this.lastLeftAt > MAX_BACKGROUND_MILLIS;
    return this.inBackground > (isAbandoned ? 0 : MAX_IN_BACKGROUND);
  }
}

import type { Clock } from '../clock.js';

/** Less than the 30 s after which most wallets stop listening. */
export const MAX_WAIT_MILLIS = 24_000;
const MAX_BACKGROUND_MILLIS = 120_000;
const MAX_IN_BACKGROUND = 256;

/**
 * The wallet's requests that may wait for the upstream. One that its rate limit holds up for too long is left to go on in
 * the background, so that asking again makes progress.
 */
export class WaitingRequests {
  private readonly waits = new Set<{ readonly since: number; readonly end: () => void }>();
  private inBackground = 0;
  private lastLeftAt = 0;

  constructor(private readonly clock: Clock) {}

  /** Resolves when a request's work has ended in any way, or with false if the rate limit makes it late. */
  isInTime(work: Promise<unknown>): Promise<boolean> {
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

  /** Ends the waits that have lasted too long. Called only while the rate limit holds calls up. */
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

  /** Returns whether the work in the background must end: there is too much, or nobody has asked again. */
  areGivenUp(): boolean {
    const isForNobody = this.waits.size === 0 && this.clock.now() - this.lastLeftAt > MAX_BACKGROUND_MILLIS;
    return this.inBackground > (isForNobody ? 0 : MAX_IN_BACKGROUND);
  }
}

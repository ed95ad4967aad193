import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Tracks whether the wallet is in use: it has made a JSON-RPC request in the last ten minutes. While it is, both state
 * diffs and blocks are prefetched. Separate idle timeouts for the two would show the servers whether the user reads
 * state or awaits a receipt.
 */
export class Usage {
  /** A counter of activity periods, which increases whenever the wallet is used after being idle. */
  period = 0;
  private last = -Infinity;

  /**
   * @param hasCoverTraffic whether the wallet hides user activity behind constant-rate traffic. It then never counts as
   *   idle, since the servers would see it stop prefetching blocks
   */
  constructor(
    private readonly clock: Clock,
    private readonly hasCoverTraffic: boolean,
  ) {}

  get isInUse(): boolean {
    return this.hasCoverTraffic || this.clock.now() - this.last < IDLE_TIMEOUT_MILLIS;
  }

  /** Records a JSON-RPC request from the wallet, which restarts the idle timeout. */
  note(): void {
    this.period += this.isInUse ? 0 : 1;
    this.last = this.clock.now();
  }
}

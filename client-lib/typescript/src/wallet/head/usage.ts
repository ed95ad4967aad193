import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Tracks whether the wallet is in use, meaning that it made a JSON-RPC request in the last ten minutes. Any request
 * keeps the prefetching of both state diffs and blocks active. If only the needed kind were prefetched, the PIR servers
 * would learn whether the user is reading state or awaiting a receipt.
 */
export class Usage {
  /** A counter of activity periods, which increases whenever the wallet is used after being idle. */
  period = 0;
  private last = -Infinity;

  /**
   * @param hasCoverTraffic whether the wallet hides user activity behind constant-rate traffic. Such a wallet never
   *     counts as idle, since a pause in block prefetching would show the PIR servers that the user is inactive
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

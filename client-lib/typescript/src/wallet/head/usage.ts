import { ALIGNED } from '../blocks/block-range.js';
import type { Clock } from '../clock.js';

const IDLE_TIMEOUT_MILLIS = 600_000;

/**
 * Tracks whether the wallet is in use: for ten minutes after a JSON-RPC request, and then up to a block whose number is
 * a multiple of 64. The last request is often the one that finds a receipt, so an end after a fixed time would reveal
 * the transaction's block.
 *
 * Any request keeps the prefetching of both state diffs and blocks active. If only the needed kind were prefetched, the
 * parties would learn whether the user is reading state or awaiting a receipt.
 */
export class Usage {
  /** A counter of activity periods, which increases whenever the wallet is used after being idle. */
  period = 0;
  private requestAt = -Infinity;
  /** When a chain head up to `lastBlock` was last seen in use. Use also ends if none is seen, as during sleep. */
  private followedAt = -Infinity;
  private lastBlock = -1;
  private contactAt: number;

  /**
   * @param hasCoverTraffic whether the wallet sends cover traffic. Such a wallet never counts as idle, since a pause in
   *     block prefetching would show the parties that the user is inactive
   */
  constructor(
    private readonly clock: Clock,
    private readonly hasCoverTraffic: boolean,
  ) {
    this.contactAt = clock.now();
  }

  get isInUse(): boolean {
    return this.hasCoverTraffic || this.isRecent(this.requestAt) || this.isRecent(this.followedAt);
  }

  /** Whether a period of use has ended, or none has begun and nobody has asked for ten minutes. */
  get isIdle(): boolean {
    return !this.isInUse && (this.period > 0 || !this.isRecent(this.contactAt));
  }

  /** Records a request that needs the parties but is no use, such as eth_blockNumber. */
  noteContact(): void {
    this.contactAt = this.clock.now();
  }

  /** Records a JSON-RPC request from the wallet, which restarts the idle timeout. */
  note(): void {
    this.period += this.isInUse ? 0 : 1;
    this.requestAt = this.clock.now();
  }

  /** Records the number of the newest block. Call it periodically, before fetching anything of that block. */
  noteHead(number: number): void {
    if (this.isRecent(this.requestAt)) {
      this.lastBlock = (Math.floor(number / ALIGNED) + 1) * ALIGNED;
    }
    this.followedAt = this.isInUse && number <= this.lastBlock ? this.clock.now() : -Infinity;
  }

  private isRecent(time: number): boolean {
    return this.clock.now() - time < IDLE_TIMEOUT_MILLIS;
  }
}

import type { Block } from '../../read/account.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { BlockStore } from '../blocks/block-store.js';

/**
 * Prefetches every new block and its receipts from the upstream while a transaction is pending or a log filter is open.
 * Afterwards, prefetching continues for at least 64 blocks and stops at a multiple of 64, so the upstream cannot tell
 * which block had the user's transaction or log.
 */
export class BlockFollower {
  private until = -1;
  private followed = -1;

  constructor(private readonly store: BlockStore) {}

  /**
   * Keeps block prefetching active for at least 64 blocks after `latest`. Called while a transaction is pending or a
   * log filter is open.
   */
  keepFollowing({ number }: Block): void {
    this.until = Math.max(this.until, Math.ceil(number / ALIGNED + 1) * ALIGNED);
  }

  /** Prefetches new blocks while a transaction is pending or a log filter is open, and for some blocks afterwards. */
  async follow(latest: Block): Promise<void> {
    await this.store.retry(latest, latest.number <= this.until);
    // Always include the latest height: a reorg may have replaced the block already fetched there.
    const first = Math.max(Math.min(this.followed + 1, latest.number), latest.number - ALIGNED);
    if (this.followed >= 0) {
      // Fetch the newest range first, so that a failing old block cannot hold up newer ones.
      for (const piece of piecesOf({ first, last: Math.min(latest.number, this.until) }).reverse()) {
        await this.store.blocksToSearch(latest, piece);
      }
    }
    this.followed = latest.number;
  }
}

import type { Block } from '../../read/account.js';
import { ALIGNED, piecesOf } from '../blocks/block-range.js';
import type { BlockStore } from '../blocks/block-store.js';

/**
 * Fetches every new block with its receipts while something is open, and on to the end of the next aligned range. So the
 * upstream does not see in which block something was found.
 */
export class BlockFollower {
  private until = -1;
  private followed = -1;

  constructor(private readonly store: BlockStore) {}

  /** Says that something is open at this block. */
  keepGoing({ number }: Block): void {
    this.until = Math.max(this.until, Math.ceil(number / ALIGNED + 1) * ALIGNED);
  }

  /** Fetches the blocks that have come since the last call, if it is following. */
  async follow(latest: Block): Promise<void> {
    await this.store.retry(latest, latest.number <= this.until);
    // After a reorg, the same number is another block.
    const first = Math.max(Math.min(this.followed + 1, latest.number), latest.number - ALIGNED);
    if (this.followed >= 0) {
      // The newest come first, so a block that fails holds up no later range.
      for (const piece of piecesOf({ first, last: Math.min(latest.number, this.until) }).reverse()) {
        await this.store.toSearch(latest, piece);
      }
    }
    this.followed = latest.number;
  }
}

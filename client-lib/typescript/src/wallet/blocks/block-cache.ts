import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { type BlockMemory, bytesOf, type Evictable } from './block-memory.js';
import { ALIGNED, around } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { VerifiedBlock } from './verified-block.js';

/** Maximum number of cached blocks per range of 64 block numbers, with room for reorged blocks. */
const MAX_IN_RANGE = 2 * ALIGNED;

interface Entry {
  readonly block: VerifiedBlock;
  readonly receipts?: BlockReceipts;
}

/**
 * Caches blocks from the upstream, in aligned ranges of 64. The cache drops only whole ranges, because a partial
 * refetch would show the upstream which blocks the user wants. The cache never drops recent ranges, because a refetch
 * for the user's receipt would show the upstream when the user's transaction was mined.
 */
export class BlockCache {
  /** Cached ranges of 64 blocks, keyed by their first block number, in insertion order. */
  private readonly ranges = new Map<number, Recent<Hex, Entry>>();
  private readonly maxOldRanges: number;

  /**
   * @param searchBlocks maximum number of consecutive blocks in a search for a transaction or logs. The cache has room
   *   for one such search, plus two 64-block ranges for misalignment and new blocks
   */
  constructor(
    searchBlocks: number,
    private readonly memory: BlockMemory,
    private readonly isRecent: (number: number) => boolean,
  ) {
    this.maxOldRanges = Math.ceil(searchBlocks / ALIGNED) + 2;
  }

  find({ number, hash }: BlockHeader): Entry | undefined {
    return this.ranges.get(around(number, number).first)?.get(hash);
  }

  add(entry: Entry): void {
    const { number, hash } = entry.block.header;
    const growing = around(number, number).first;
    const range = this.ranges.get(growing) ?? new Recent<Hex, Entry>(MAX_IN_RANGE);
    range.set(hash, entry);
    this.ranges.set(growing, range);
    const all = [...this.ranges.keys()];
    const old = new Set(all.filter((first) => !this.isRecent(first)));
    this.memory.fit(this.blocksOf(all.filter((first) => !old.has(first))));
    for (const first of old) {
      const isFull = bytesOf(this.blocksOf(old)) > this.memory.maxBytes;
      if (first !== growing && (isFull || old.size > this.maxOldRanges)) {
        if (isFull) {
          // A request that still waits for the rest of this range would keep its blocks alive.
          this.memory.fitRange(this.blocksOf([first]));
          this.memory.hasGaps = true;
        }
        old.delete(first);
        this.ranges.delete(first);
      }
    }
    this.memory.fit(this.blocksOf(old));
  }

  private blocksOf(ranges: Iterable<number>): Evictable[] {
    return [...ranges].flatMap((first) => [...this.ranges.get(first)!].map(([, one]) => one.receipts ?? one.block));
  }
}

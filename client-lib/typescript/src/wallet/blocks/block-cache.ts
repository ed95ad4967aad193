import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED, around } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { VerifiedBlock } from './verified-block.js';

/** Estimates memory use: a mainnet block with its receipts takes about gasUsed / GAS_PER_BYTE bytes. */
const GAS_PER_BYTE = 64;
const MAX_OLD_BYTES = 320 << 20;
/** Maximum number of cached blocks per range of 64 block numbers, with room for reorged blocks. */
const MAX_IN_RANGE = 2 * ALIGNED;

interface Entry {
  readonly block: VerifiedBlock;
  readonly receipts?: BlockReceipts;
}

/**
 * Caches blocks from the upstream, in aligned ranges of 64. The cache evicts only whole ranges, because a partial
 * refetch would show the upstream which blocks the user wants. The cache never evicts recent ranges, because a refetch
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
    const old = [...this.ranges].filter(([first]) => !this.isRecent(first));
    let bytes = old.reduce((sum, [, one]) => sum + bytesOf(one), 0);
    let count = old.length;
    for (const [first, one] of old) {
      if (first !== growing && (count > this.maxOldRanges || bytes > MAX_OLD_BYTES)) {
        bytes -= bytesOf(one);
        count--;
        this.ranges.delete(first);
      }
    }
  }
}

function bytesOf(range: Recent<Hex, Entry>): number {
  return [...range].reduce((sum, [, { block }]) => sum + Number(block.header.fields.gasUsed) / GAS_PER_BYTE, 0);
}

import type { Hex } from '../../hex.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { ALIGNED, around } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { VerifiedBlock } from './verified-block.js';

/** On mainnet, a block with its receipts takes about a byte for so much gas. */
const GAS_PER_BYTE = 64;
const MAX_OLD_BYTES = 320 << 20;
/** Leaves room for the blocks of other branches. */
const MAX_IN_RANGE = 2 * ALIGNED;

interface Entry {
  readonly block: VerifiedBlock;
  readonly receipts?: BlockReceipts;
}

/**
 * The upstream's blocks that are at hand, by aligned ranges. Whole ranges go, since a request for part of one would tell
 * which part is wanted. New ones stay: fetching them again when a transaction is found there would tell that moment.
 */
export class KeptBlocks {
  /** By their first blocks, in the order in which they came. */
  private readonly ranges = new Map<number, Recent<Hex, Entry>>();
  private readonly maxOldRanges: number;

  /** @param searchBlocks so many stay together, wherever they begin, and while a new range gets old */
  constructor(
    searchBlocks: number,
    private readonly isNew: (number: number) => boolean,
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
    const old = [...this.ranges].filter(([first]) => !this.isNew(first));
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

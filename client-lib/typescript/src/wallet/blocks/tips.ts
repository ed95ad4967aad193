// What transactions have paid beyond the base fee, summed up by the methods and defaults of geth's gas price oracle.
import type { BlockReceipts } from './block-receipts.js';
import { HeaderJson } from './header-json.js';
import type { VerifiedBlock } from './verified-block.js';

/** A suggestion comes from so many of the newest blocks. */
export const TIP_BLOCKS = 20;
const LOWEST_OF_A_BLOCK = 3;
const PERCENTILE = 60;
const MIN_COUNTED = 2n;
/** The least that geth puts into a block. It stands for a block without tips. */
const IDLE_TIP = 1_000_000n;
const MAX_TIP = 500_000_000_000n;

/** A block is among the newest for 20 suggestions, and a sender takes milliseconds to recover. */
const LOWEST = new WeakMap<VerifiedBlock, bigint[]>();

/** Returns the tip to suggest after these blocks. */
export function suggestedTip(blocks: readonly BlockReceipts[]): bigint {
  const tips = blocks.flatMap(({ block }) => LOWEST.get(block) ?? LOWEST.set(block, lowest(block)).get(block)!);
  tips.sort((one, other) => Number(one - other));
  const tip = tips.at(Math.floor(((tips.length - 1) * PERCENTILE) / 100)) ?? IDLE_TIP;
  return tip < MAX_TIP ? tip : MAX_TIP;
}

/** Returns the tips at ascending percentiles of a block's gas, as eth_feeHistory has them. */
export function rewards(block: BlockReceipts, percentiles: readonly number[]): bigint[] {
  const paid = ascending(block.block);
  if (paid.length === 0) {
    return percentiles.map(() => 0n);
  }
  let at = 0;
  let gas = block.gasUsed(paid[0].index);
  return percentiles.map((percentile) => {
    while (gas < Math.floor((Number(block.header.fields.gasUsed) * percentile) / 100) && at < paid.length - 1) {
      gas += block.gasUsed(paid[++at].index);
    }
    return paid[at].tip;
  });
}

/** What a block's builder pays to itself says nothing of the market. */
function lowest(block: VerifiedBlock): bigint[] {
  const tips: bigint[] = [];
  for (const { index, tip } of ascending(block)) {
    if (
      tips.length < LOWEST_OF_A_BLOCK &&
      tip >= MIN_COUNTED &&
      block.transactions[index].sender !== block.header.fields.miner
    ) {
      tips.push(tip);
    }
  }
  return tips.length === 0 ? [IDLE_TIP] : tips;
}

function ascending({ header, transactions }: VerifiedBlock): { readonly index: number; readonly tip: bigint }[] {
  const paid = transactions.map((one, index) => {
    const tip = one.tip(HeaderJson.baseFee(header));
    return { index, tip: tip > 0n ? tip : 0n };
  });
  paid.sort((one, other) => Number(one.tip - other.tip));
  return paid;
}

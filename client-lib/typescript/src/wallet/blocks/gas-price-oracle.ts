// Suggests priority fees (tips) from recent blocks, with the algorithm and defaults of geth's gas price oracle.
import type { BlockReceipts } from './block-receipts.js';
import { HeaderJson } from './header-json.js';
import type { VerifiedBlock } from './verified-block.js';

/** Number of recent blocks sampled for a priority fee suggestion. */
export const TIP_BLOCKS = 20;
const SAMPLES_PER_BLOCK = 3;
const PERCENTILE = 60;
const MIN_SAMPLED_TIP = 2n;
/** The priority fee assumed for a block with no transaction to sample: geth's minimum for inclusion, in wei. */
const DEFAULT_TIP = 1_000_000n;
const MAX_TIP = 500_000_000_000n;

/**
 * Caches each block's lowest tips, because fee suggestions sample a block up to 20 times. Sampling needs transaction
 * senders, and each ecrecover takes milliseconds.
 */
const LOWEST_TIPS = new WeakMap<VerifiedBlock, bigint[]>();

/** Returns a block's lowest tips, sampling them on first use. */
export function cacheLowestTips(block: VerifiedBlock): bigint[] {
  return LOWEST_TIPS.get(block) ?? LOWEST_TIPS.set(block, lowestTips(block)).get(block)!;
}

/** Returns the suggested priority fee: the 60th percentile of these blocks' lowest tips, at most 500 gwei. */
export function suggestedTip(blocks: readonly BlockReceipts[]): bigint {
  const tips = blocks.flatMap(({ block }) => cacheLowestTips(block));
  tips.sort((one, other) => Number(one - other));
  const tip = tips.at(Math.floor(((tips.length - 1) * PERCENTILE) / 100)) ?? DEFAULT_TIP;
  return tip < MAX_TIP ? tip : MAX_TIP;
}

/** Returns a block's `reward` entry for eth_feeHistory: the tips at ascending percentiles, weighted by gas used. */
export function rewards(block: BlockReceipts, percentiles: readonly number[]): bigint[] {
  const paid = sortedByTip(block.block);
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

/** Samples a block's lowest tips. Skips the fee recipient's own transactions, which do not reflect the market. */
function lowestTips(block: VerifiedBlock): bigint[] {
  const tips: bigint[] = [];
  for (const { index, tip } of sortedByTip(block)) {
    if (
      tips.length < SAMPLES_PER_BLOCK &&
      tip >= MIN_SAMPLED_TIP &&
      block.transactions[index].sender !== block.header.fields.miner
    ) {
      tips.push(tip);
    }
  }
  return tips.length === 0 ? [DEFAULT_TIP] : tips;
}

function sortedByTip({ header, transactions }: VerifiedBlock): { readonly index: number; readonly tip: bigint }[] {
  const paid = transactions.map((one, index) => {
    const tip = one.tip(HeaderJson.baseFee(header));
    return { index, tip: tip > 0n ? tip : 0n };
  });
  paid.sort((one, other) => Number(one.tip - other.tip));
  return paid;
}

// Suggests priority fees (tips) from recent blocks, with the algorithm and defaults of geth's gas price oracle.
import type { BlockReceipts } from './block-receipts.js';

/** Number of recent blocks sampled for a priority fee suggestion. */
export const TIP_BLOCKS = 20;
const PERCENTILE = 60;
/** The priority fee assumed for a block with no transaction to sample: geth's minimum for inclusion, in wei. */
const DEFAULT_TIP = 1_000_000n;
const MAX_TIP = 500_000_000_000n;

/** Returns the suggested priority fee: the 60th percentile of these blocks' lowest tips, at most 500 gwei. */
export function suggestedTip(blocks: readonly BlockReceipts[]): bigint {
  const tips = blocks
    .map(({ block }) => block.tips.sampleLowest())
    .flatMap((lowest) => (lowest.length === 0 ? DEFAULT_TIP : lowest));
  tips.sort((one, other) => Number(one - other));
  const tip = tips.at(Math.floor(((tips.length - 1) * PERCENTILE) / 100)) ?? DEFAULT_TIP;
  return tip < MAX_TIP ? tip : MAX_TIP;
}

/** Returns a block's `reward` entry for eth_feeHistory: the tips at ascending percentiles, weighted by gas used. */
export function rewards(block: BlockReceipts, percentiles: readonly number[]): bigint[] {
  const paid = block.block.tips.ascending();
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

// What headers state comes from them. Suggestions cannot be proved, and are bounded by them.
import type { BlockHeader } from '../../view/block-header.js';
import type { Hex } from '../../hex.js';
import { failed } from '../rpc/rpc-error.js';
import { quantity } from '../rpc/parameters.js';
import { possibleBlobPrices } from './block-receipts.js';
import type { Json } from './rlp-shape.js';
import type { Upstream } from './upstream.js';

/** A tip may always be so high, 5 gwei; else twice the base fee. */
const USUAL_TIP = 5_000_000_000n;

const baseFee = ({ fields }: BlockHeader): bigint => BigInt(fields.baseFeePerGas ?? 0);
const mostTip = (header: BlockHeader): bigint => (2n * baseFee(header) > USUAL_TIP ? 2n * baseFee(header) : USUAL_TIP);
const mostBlobPrice = (header: BlockHeader): bigint => 2n * (possibleBlobPrices(header).at(-1) ?? 0n);

/** The most and the least that each method answers at a block. An upstream that is ahead may know a lower base fee. */
export const FEE_BOUNDS: Readonly<Record<string, (latest: BlockHeader) => [most: bigint, least?: bigint]>> = {
  eth_maxPriorityFeePerGas: (header) => [mostTip(header)],
  eth_gasPrice: (header) => [baseFee(header) + mostTip(header), baseFee(header)],
  eth_blobBaseFee: (header) => [mostBlobPrice(header)],
};

export function bounded(sent: unknown, most: bigint, least = 0n): Hex {
  if (typeof sent !== 'string' || !/^0x[0-9a-f]{1,64}$/i.test(sent)) {
    throw failed('The upstream sent fees that cannot be read. Ask again, or name another one.');
  }
  return quantity(BigInt(sent) < least ? least : BigInt(sent) < most ? BigInt(sent) : most);
}

/** Answers eth_feeHistory for these blocks. */
export async function feeHistory(
  upstream: Upstream,
  headers: readonly BlockHeader[],
  percentiles: readonly number[],
): Promise<Json> {
  const last = headers[headers.length - 1];
  const sent = ((await upstream.call('eth_feeHistory', quantity(headers.length), last.fields.number, percentiles)) ??
    {}) as Json;
  return {
    oldestBlock: headers[0].fields.number,
    baseFeePerGas: [...headers.map(baseFee), nextBaseFee(last)].map(quantity),
    gasUsedRatio: headers.map(({ fields }) => Number(fields.gasUsed) / Number(fields.gasLimit)),
    ...(percentiles.length > 0 && {
      reward: headers.map((header, i) => percentiles.map((_, j) => bounded(sent.reward?.[i]?.[j], mostTip(header)))),
    }),
    ...(sent.baseFeePerBlobGas && {
      baseFeePerBlobGas: [...headers, last].map((one, i) => bounded(sent.baseFeePerBlobGas[i], mostBlobPrice(one))),
      blobGasUsedRatio: headers.map((_, i) => Math.min(Math.max(Number(sent.blobGasUsedRatio?.[i]) || 0, 0), 1)),
    }),
  };
}

/** EIP-1559. */
function nextBaseFee(header: BlockHeader): bigint {
  const target = BigInt(header.fields.gasLimit ?? 0) / 2n || 1n;
  const above = BigInt(header.fields.gasUsed ?? 0) - target;
  const change = (baseFee(header) * above) / target / 8n;
  return baseFee(header) + (above > 0n && change < 1n ? 1n : change);
}

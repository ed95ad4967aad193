import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { Recent } from '../../recent.js';
import type { BlockHeader } from '../../view/block-header.js';
import { nextBaseFee } from '../evm/next-fees.js';
import { quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import type { BlobPrices } from './blob-prices.js';
import { piecesOf, type Range } from './block-range.js';
import type { BlockReceipts } from './block-receipts.js';
import type { ChainBlocks } from './chain-blocks.js';
import type { HeaderChain } from './header-chain.js';
import { HeaderJson } from './header-json.js';
import type { Json } from './rlp-shape.js';
import { rewards, suggestedTip, TIP_BLOCKS } from './gas-price-oracle.js';
import { UpstreamFees } from './upstream-fees.js';
import type { Upstream } from './upstream.js';

/**
 * Answers the JSON-RPC fee methods. If the parties supply the needed blocks, fees are computed from those blocks after
 * verification. If not, the upstream supplies the fees. Base fees and gas usage always come from verified headers.
 */
export class Fees {
  private readonly upstreamFees: UpstreamFees | undefined;
  /** Caches the suggested priority fee by block hash, since wallets poll for it many times per block. */
  private readonly tips = new Recent<Hex, bigint>(1);

  constructor(
    private readonly chain: HeaderChain,
    private readonly blocks: ChainBlocks,
    private readonly blobPrices: BlobPrices,
    upstream: Upstream | undefined,
  ) {
    this.upstreamFees = upstream && new UpstreamFees(upstream);
  }

  /** Answers eth_maxPriorityFeePerGas. */
  async tip(latest: BlockHeader): Promise<bigint> {
    if (!this.blocks.areFromParties) {
      return this.upstream().tip(latest);
    }
    const range = { first: Math.max(1, latest.number - TIP_BLOCKS + 1), last: latest.number };
    const tip = this.tips.get(latest.hash) ?? suggestedTip(await this.blocksOf(latest, range));
    this.tips.set(latest.hash, tip);
    return tip;
  }

  /** Answers eth_gasPrice. */
  async gasPrice(latest: BlockHeader): Promise<bigint> {
    return this.blocks.areFromParties
      ? (await this.tip(latest)) + HeaderJson.baseFee(latest)
      : this.upstream().gasPrice(latest);
  }

  /** Answers eth_blobBaseFee with the next block's; undefined before Cancun, where execution clients answer null. */
  async blobPrice(latest: BlockHeader): Promise<bigint | undefined> {
    if (latest.fields.excessBlobGas === undefined) {
      return undefined;
    }
    const price = this.blocks.areFromParties ? this.blobPrices.after(latest) : undefined;
    if (price === undefined && this.upstreamFees === undefined) {
      throw failed(
        'The blob base fee is unknown: the parties do not state a blob schedule that fits this chain. Check chainId, ' +
          "upgrade Morphogen, or set 'upstream'.",
      );
    }
    return price ?? this.upstream().blobPrice(latest);
  }

  /** Answers eth_feeHistory. */
  async history(newest: Block, range: Range, percentiles: readonly number[]): Promise<Json> {
    const headers = await this.chain.headers(newest, range);
    const history: Json = {
      oldestBlock: quantity(range.first),
      baseFeePerGas: [...headers.map(HeaderJson.baseFee), nextBaseFee(headers[headers.length - 1])].map(quantity),
      gasUsedRatio: headers.map(({ fields }) => Number(fields.gasUsed) / Number(fields.gasLimit)),
    };
    if (!this.blocks.isFromParties(newest, range.first)) {
      await this.upstream().complete(history, headers, percentiles);
      return history;
    }
    if (percentiles.length > 0) {
      history.reward = (await this.blocksOf(newest, range)).map((block) => rewards(block, percentiles).map(quantity));
    }
    this.addBlobs(history, headers);
    return history;
  }

  /**
   * Adds baseFeePerBlobGas and blobGasUsedRatio to an eth_feeHistory result. Each array is omitted unless it can be
   * computed for all blocks.
   */
  private addBlobs(history: Json, headers: readonly BlockHeader[]): void {
    const { blobPrices } = this;
    const prices = [
      ...headers.map((header) => blobPrices.of(header, [])),
      blobPrices.after(headers[headers.length - 1]),
    ];
    if (prices.every((price) => price !== undefined)) {
      history.baseFeePerBlobGas = prices.map(quantity);
    }
    const ratios = headers.map((header) => blobPrices.usedRatio(header));
    if (!ratios.includes(undefined)) {
      history.blobGasUsedRatio = ratios;
    }
  }

  private async blocksOf(newest: Block, range: Range): Promise<BlockReceipts[]> {
    const all: BlockReceipts[] = [];
    for (const piece of piecesOf(range)) {
      all.push(...(await this.blocks.withReceipts(newest, piece)));
    }
    return all;
  }

  private upstream(): UpstreamFees {
    if (this.upstreamFees === undefined) {
      throw this.blocks.noUpstreamError();
    }
    return this.upstreamFees;
  }
}

import type { BlockHeader } from '../../view/block-header.js';
import { isAbsent, quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { BlobPrices } from './blob-prices.js';
import { HeaderJson } from './header-json.js';
import { isQuantity, type Json } from './rlp-shape.js';
import type { Upstream } from './upstream.js';

/** A tip may always be so high, 5 gwei; else twice the base fee. */
const USUAL_TIP = 5_000_000_000n;

const min = (one: bigint, other: bigint): bigint => (one < other ? one : other);
const max = (one: bigint, other: bigint): bigint => (one > other ? one : other);

/** The upstream's word on fees, for blocks that the parties do not serve. It cannot be proved, so headers bound it. */
export class UpstreamFees {
  constructor(private readonly upstream: Upstream) {}

  /** Answers eth_maxPriorityFeePerGas. */
  async tip(latest: BlockHeader): Promise<bigint> {
    return min(number(await this.upstream.call('eth_maxPriorityFeePerGas')), maxTip(latest));
  }

  /** Answers eth_gasPrice. An upstream that is ahead may know a lower base fee, at which estimates would fail here. */
  async gasPrice(latest: BlockHeader): Promise<bigint> {
    const suggested = number(await this.upstream.call('eth_gasPrice'));
    return min(max(suggested, HeaderJson.baseFee(latest)), HeaderJson.baseFee(latest) + maxTip(latest));
  }

  /** Answers eth_blobBaseFee. */
  async blobPrice(latest: BlockHeader): Promise<bigint> {
    return min(number(await this.upstream.call('eth_blobBaseFee')), this.blobPrices().maxNext(latest));
  }

  /** Adds the rewards and the blobs of these blocks to an answer of eth_feeHistory. */
  async complete(history: Json, headers: readonly BlockHeader[], percentiles: readonly number[]): Promise<void> {
    const sent = ((await this.history(headers, percentiles)) ?? {}) as Json;
    if (percentiles.length > 0) {
      history.reward = headers.map((header, i) =>
        percentiles.map((_, j) => quantity(min(number(sent.reward?.[i]?.[j]), maxTip(header)))),
      );
    }
    this.addBlobs(history, headers, sent);
  }

  /** The parties may have the last block a moment before the upstream does. */
  private async history(headers: readonly BlockHeader[], percentiles: readonly number[]): Promise<unknown> {
    const last = headers[headers.length - 1];
    const call = (): Promise<unknown> =>
      this.upstream.call('eth_feeHistory', quantity(headers.length), quantity(last.number), percentiles);
    try {
      return await call();
    } catch (error) {
      if (!(error as Error).message.includes('beyond head') || !(await this.upstream.header(last.hash, true))) {
        throw error;
      }
      return call();
    }
  }

  /** The prices are left out if one of them does not fit its header. */
  private addBlobs(history: Json, headers: readonly BlockHeader[], sent: Json): void {
    const stated = sent.baseFeePerBlobGas;
    if (isAbsent(stated)) {
      return;
    }
    const prices = [
      ...headers.map((header, i) => this.blobPrices().of(header, [stated[i]])),
      this.blobPrices().next(headers[headers.length - 1], stated[headers.length]),
    ];
    if (prices.every((price) => price !== undefined)) {
      history.baseFeePerBlobGas = prices.map(quantity);
    }
    history.blobGasUsedRatio = headers.map((_, i) => ratio(sent.blobGasUsedRatio?.[i]));
  }

  private blobPrices(): BlobPrices {
    return new BlobPrices(this.upstream.chainId);
  }
}

function number(sent: unknown): bigint {
  if (!isQuantity(sent)) {
    throw failed('The upstream sent fees that cannot be read. Ask again, or name another one.');
  }
  return BigInt(sent);
}

function ratio(sent: unknown): number {
  return typeof sent === 'number' && sent > 0 ? Math.min(sent, 1) : 0;
}

function maxTip(header: BlockHeader): bigint {
  return max(USUAL_TIP, 2n * HeaderJson.baseFee(header));
}

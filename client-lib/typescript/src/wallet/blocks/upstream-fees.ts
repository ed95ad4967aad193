import type { BlockHeader } from '../../view/block-header.js';
import { isAbsent, quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { BlobPrices } from './blob-prices.js';
import { HeaderJson } from './header-json.js';
import { isQuantity, type Json } from './rlp-shape.js';
import type { Upstream } from './upstream.js';

/** The upstream's priority fees are capped at 5 gwei or twice the base fee, whichever is larger. */
const MIN_TIP_CAP = 5_000_000_000n;

const min = (one: bigint, other: bigint): bigint => (one < other ? one : other);
const max = (one: bigint, other: bigint): bigint => (one > other ? one : other);

/**
 * Fee data from the upstream, for blocks that the parties do not serve. Its fees cannot be verified, and are therefore
 * clamped to bounds derived from verified headers.
 */
export class UpstreamFees {
  constructor(private readonly upstream: Upstream) {}

  /** Answers eth_maxPriorityFeePerGas. */
  async tip(latest: BlockHeader): Promise<bigint> {
    return min(number(await this.upstream.call('eth_maxPriorityFeePerGas')), maxTip(latest));
  }

  /**
   * Answers eth_gasPrice. An upstream that is a block ahead may suggest a price below the base fee of `latest`.
   * eth_estimateGas would reject such a price, so the result is at least that base fee.
   */
  async gasPrice(latest: BlockHeader): Promise<bigint> {
    const suggested = number(await this.upstream.call('eth_gasPrice'));
    return min(max(suggested, HeaderJson.baseFee(latest)), HeaderJson.baseFee(latest) + maxTip(latest));
  }

  /** Answers eth_blobBaseFee. */
  async blobPrice(latest: BlockHeader): Promise<bigint> {
    return min(number(await this.upstream.call('eth_blobBaseFee')), this.blobPrices().maxNext(latest));
  }

  /** Calls the upstream's eth_feeHistory, and adds the response's `reward` and blob fields to `history`. */
  async complete(history: Json, headers: readonly BlockHeader[], percentiles: readonly number[]): Promise<void> {
    const sent = ((await this.history(headers, percentiles)) ?? {}) as Json;
    if (percentiles.length > 0) {
      history.reward = headers.map((header, i) =>
        percentiles.map((_, j) => quantity(min(number(sent.reward?.[i]?.[j]), maxTip(header)))),
      );
    }
    this.addBlobs(history, headers, sent);
  }

  /** Calls eth_feeHistory. If the upstream lacks the newest requested block, waits for that block and retries once. */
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

  /**
   * Copies the blob fields of the upstream's eth_feeHistory response into `history`. Omits baseFeePerBlobGas if any fee
   * contradicts its block's header.
   */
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
    throw failed('The upstream sent malformed fees. Try again, or use another one.');
  }
  return BigInt(sent);
}

function ratio(sent: unknown): number {
  return typeof sent === 'number' && sent > 0 ? Math.min(sent, 1) : 0;
}

function maxTip(header: BlockHeader): bigint {
  return max(MIN_TIP_CAP, 2n * HeaderJson.baseFee(header));
}

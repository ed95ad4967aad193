import type { Block } from '../../read/account.js';
import type { BlockHeader } from '../../view/block-header.js';
import { isAbsent, quantity } from '../rpc/parameters.js';
import { failed } from '../rpc/rpc-error.js';
import { BlobPrices } from './blob-prices.js';
import { type Range, sizeOf } from './block-range.js';
import type { HeaderChain } from './header-chain.js';
import { HeaderJson } from './header-json.js';
import { isQuantity, type Json } from './rlp-shape.js';
import type { Upstream } from './upstream.js';

/** A tip may always be so high, 5 gwei; else twice the base fee. */
const USUAL_TIP = 5_000_000_000n;
const BASE_FEE_CHANGE = 8n;

const min = (one: bigint, other: bigint): bigint => (one < other ? one : other);
const max = (one: bigint, other: bigint): bigint => (one > other ? one : other);

/** Fees. What headers state comes from them; suggestions cannot be proved, and are bounded by them. */
export class Fees {
  constructor(
    private readonly chain: HeaderChain,
    private readonly upstream: Upstream,
  ) {}

  /** Answers eth_maxPriorityFeePerGas. */
  async tip(latest: BlockHeader): Promise<bigint> {
    return min(number(await this.upstream.call('eth_maxPriorityFeePerGas')), maxTip(latest));
  }

  /** Answers eth_gasPrice. An upstream that is ahead may know a lower base fee, at which estimates would fail here. */
  async gasPrice(latest: BlockHeader): Promise<bigint> {
    const suggested = number(await this.upstream.call('eth_gasPrice'));
    return min(max(suggested, baseFee(latest)), baseFee(latest) + maxTip(latest));
  }

  /** Answers eth_blobBaseFee; nothing before Cancun, where nodes answer null. */
  async blobPrice(latest: BlockHeader): Promise<bigint | undefined> {
    if (HeaderJson.number(latest, 'excessBlobGas') === undefined) {
      return undefined;
    }
    return min(number(await this.upstream.call('eth_blobBaseFee')), this.blobPrices().maxNext(latest));
  }

  /** Answers eth_feeHistory. */
  async history(newest: Pick<Block, 'number' | 'hash'>, range: Range, percentiles: readonly number[]): Promise<Json> {
    const headers = await this.chain.headers(newest, range);
    const reply = await this.upstream.call(
      'eth_feeHistory',
      quantity(sizeOf(range)),
      quantity(range.last),
      percentiles,
    );
    const sent = (reply ?? {}) as Json;
    const history: Json = {
      oldestBlock: quantity(range.first),
      baseFeePerGas: [...headers.map(baseFee), nextBaseFee(headers[headers.length - 1])].map(quantity),
      gasUsedRatio: headers.map(({ fields }) => Number(fields.gasUsed) / Number(fields.gasLimit)),
    };
    if (percentiles.length > 0) {
      history.reward = headers.map((header, i) =>
        percentiles.map((_, j) => quantity(min(number(sent.reward?.[i]?.[j]), maxTip(header)))),
      );
    }
    this.addBlobs(history, headers, sent);
    return history;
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

function baseFee(header: BlockHeader): bigint {
  return HeaderJson.number(header, 'baseFeePerGas') ?? 0n;
}

function maxTip(header: BlockHeader): bigint {
  return max(USUAL_TIP, 2n * baseFee(header));
}

/** EIP-1559. */
function nextBaseFee(header: BlockHeader): bigint {
  const target = max((HeaderJson.number(header, 'gasLimit') ?? 0n) / 2n, 1n);
  const above = (HeaderJson.number(header, 'gasUsed') ?? 0n) - target;
  const change = (baseFee(header) * above) / target / BASE_FEE_CHANGE;
  return baseFee(header) + (above > 0n ? max(change, 1n) : change);
}

import type { BlockHeader } from '../../view/block-header.js';
import { type BlobSchedule, isSameSchedule, type StatedChain } from '../../view/stated-chain.js';
import { blobPrice, SCHEDULES, statedAt } from '../evm/forks.js';
import { BPO1, BPO2, CANCUN, GAS_PER_BLOB, nextExcess, PRAGUE, type StatedBlobs } from '../evm/next-fees.js';
import { quantity } from '../rpc/parameters.js';
import { HeaderJson } from './header-json.js';
import { isQuantity } from './rlp-shape.js';

/**
 * Computes a block's blob base fee from its excessBlobGas and the blob schedule (EIP-4844, EIP-7892). Headers do not
 * contain the schedule. On mainnet, Sepolia and Hoodi the block's fork determines the schedule. On other chains, every
 * schedule that Ethereum has used is a candidate.
 */
export class BlobPrices {
  /**
   * @param stated supplies the current fork and its blob schedule, as far as both parties report the same
   * @param trustsParties whether to accept a reported schedule that matches no known fork. True if the user runs
   *   neither a light client nor an execution client, and so already trusts the parties for chain data
   */
  constructor(
    private readonly chainId: number,
    private readonly stated: () => StatedChain = () => ({}),
    private readonly trustsParties = false,
  ) {}

  /**
   * Returns the next block's blob base fee, assuming that no fork activates; undefined if the chain's possible forks and
   * blob schedules give different fees.
   */
  after(header: BlockHeader): bigint | undefined {
    if (header.fields.excessBlobGas === undefined) {
      return 0n;
    }
    const prices = this.reservePriceRules(header).map((rule) =>
      this.ifSchedulesAgree(header, (one) => blobPrice(nextExcess(header, one, rule), one.baseFeeUpdateFraction)),
    );
    return new Set(prices).size === 1 ? prices[0] : undefined;
  }

  /** Returns blobGasUsed divided by the block's blob gas limit; undefined if that limit is unknown on this chain. */
  usedRatio(header: BlockHeader): number | undefined {
    return this.ifSchedulesAgree(
      header,
      ({ max }) => Number(header.fields.blobGasUsed ?? 0) / Number(max * GAS_PER_BLOB),
    );
  }

  /**
   * Returns the block's blob base fee. Computes a candidate fee for each possible blob schedule, and keeps the
   * candidates that match every fee reported by the upstream. Returns no fee unless exactly one candidate remains. An
   * unknown fork can leave no candidate.
   */
  of(header: BlockHeader, stated: readonly unknown[]): bigint | undefined {
    const matching = this.candidatePrices(header).filter((price) => stated.every((one) => statedPrice(one) === price));
    return matching.length === 1 ? matching[0] : undefined;
  }

  /**
   * Parses the blob base fee that an upstream reported for the next block; undefined if the fee is malformed, or more
   * than twice the blob base fee of `header`.
   */
  next(header: BlockHeader, stated: unknown): bigint | undefined {
    const price = statedPrice(stated);
    return price !== undefined && price <= this.maxNext(header) ? price : undefined;
  }

  /**
   * Returns a cap on upcoming blob base fees: twice the blob base fee of `header`. The fee needs several full blocks to
   * double.
   */
  maxNext(header: BlockHeader): bigint {
    return 2n * this.candidatePrices(header).reduce((highest, price) => (price > highest ? price : highest));
  }

  /** Returns what the EVM is to know of a block's schedule; undefined if the parties state none for it. */
  forCalls(header: BlockHeader): StatedBlobs | undefined {
    const stated = this.statedFor(header);
    if (stated === undefined) {
      return undefined;
    }
    const { target, max, baseFeeUpdateFraction } = stated;
    return this.isTrusted(stated, header)
      ? { target: quantity(target), max: quantity(max), baseFeeUpdateFraction: quantity(baseFeeUpdateFraction) }
      : 'unknown';
  }

  /** Returns the block's possible blob base fees: several if its fork is uncertain. Before Cancun the fee is 0. */
  private candidatePrices(header: BlockHeader): bigint[] {
    const excess = HeaderJson.number(header, 'excessBlobGas');
    if (excess === undefined) {
      return [0n];
    }
    return [...new Set(this.schedules(header).map((one) => blobPrice(excess, one.baseFeeUpdateFraction)))];
  }

  /**
   * Returns whether the blob reserve price applies (EIP-7918, from Osaka on); both answers if that is unknown, since
   * Prague and Osaka headers have the same fields.
   */
  private reservePriceRules({ fields, timestamp }: BlockHeader): boolean[] {
    if (fields.requestsHash === undefined || fields.blockAccessListHash !== undefined) {
      return [fields.requestsHash !== undefined];
    }
    const osaka = SCHEDULES[this.chainId]?.osaka;
    if (osaka !== undefined) {
      return [timestamp >= osaka];
    }
    const fork = statedAt(timestamp, ['prague', 'osaka'], this.stated().fork);
    return fork === undefined ? [false, true] : [fork === 'osaka'];
  }

  private ifSchedulesAgree<T>(header: BlockHeader, value: (schedule: BlobSchedule) => T): T | undefined {
    const values = this.schedules(header).map(value);
    return new Set(values).size === 1 ? values[0] : undefined;
  }

  /**
   * Returns the blob schedules that may apply to a block. Considers the schedules of known forks and the schedule that
   * the parties report.
   */
  private schedules(header: BlockHeader): BlobSchedule[] {
    const known = this.knownSchedules(header);
    const stated = this.statedFor(header);
    if (stated === undefined) {
      return known;
    }
    return this.isTrusted(stated, header) ? [stated] : [...known, stated];
  }

  private statedFor({ timestamp }: BlockHeader): BlobSchedule | undefined {
    const { blobs } = this.stated();
    return blobs && blobs.since <= timestamp && isUsable(blobs.schedule) ? blobs.schedule : undefined;
  }

  private isTrusted(stated: BlobSchedule, header: BlockHeader): boolean {
    return this.trustsParties || this.knownSchedules(header).some((one) => isSameSchedule(one, stated));
  }

  /**
   * Returns the built-in blob schedules that may apply to a block. If the header's fields and timestamp suggest
   * different forks, the fields decide: devnets reuse mainnet's chain id but not mainnet's fork times.
   */
  private knownSchedules({ fields, timestamp }: BlockHeader): BlobSchedule[] {
    const forks = SCHEDULES[this.chainId];
    if (forks === undefined) {
      return [CANCUN, PRAGUE, BPO1, BPO2];
    }
    if (fields.requestsHash === undefined) {
      return [CANCUN];
    }
    if (fields.blockAccessListHash !== undefined || timestamp >= forks.bpo2) {
      return [BPO2];
    }
    return [timestamp >= forks.bpo1 ? BPO1 : PRAGUE];
  }
}

/** Sanity-checks a reported blob schedule. A tiny update fraction would make fake_exponential run too long. */
function isUsable({ target, max, baseFeeUpdateFraction }: BlobSchedule): boolean {
  return target > 0n && max >= target && baseFeeUpdateFraction >= CANCUN.baseFeeUpdateFraction;
}

function statedPrice(stated: unknown): bigint | undefined {
  return isQuantity(stated) ? BigInt(stated) : undefined;
}

import type { BlockHeader } from '../../view/block-header.js';
import { type BlobSchedule, isSameSchedule, type StatedChain } from '../../view/stated-chain.js';
import { blobPrice, SCHEDULES } from '../evm/forks.js';
import { BPO1, BPO2, CANCUN, GAS_PER_BLOB, nextExcess, PRAGUE } from '../evm/next-fees.js';
import { HeaderJson } from './header-json.js';
import { isQuantity } from './rlp-shape.js';

/**
 * The price of blob gas in a chain's blocks. It follows from the header's excess and a schedule that no header states
 * (EIP-4844, EIP-7892). On mainnet, Sepolia and Hoodi the block's fork tells the schedule. On other chains it may be any
 * that Ethereum has had.
 */
export class BlobPrices {
  /**
   * @param stated the current schedule, if both parties state one
   * @param trustsParties whether that is believed, as it is without a source of headers. Else it must be one of the above
   */
  constructor(
    private readonly chainId: number,
    private readonly stated: () => StatedChain['blobs'] = () => undefined,
    private readonly trustsParties = false,
  ) {}

  /** Returns the price in the block after this one, if no fork comes; nothing if several remain possible. */
  after(header: BlockHeader): bigint | undefined {
    return header.fields.excessBlobGas === undefined
      ? 0n
      : this.agreed(header, (schedule) =>
          blobPrice(
            nextExcess(header, schedule, hasReservePrice(header, this.chainId)),
            schedule.baseFeeUpdateFraction,
          ),
        );
  }

  /** Returns which share of its room for blobs a block has used; nothing if several remain possible. */
  usedRatio(header: BlockHeader): number | undefined {
    return this.agreed(header, ({ max }) => Number(header.fields.blobGasUsed ?? 0) / Number(max * GAS_PER_BLOB));
  }

  /**
   * Returns the price in a block, given the prices that a node states for it. Returns nothing if the node contradicts the
   * header, as it does after a fork that this release does not know, or if several prices remain possible.
   */
  of(header: BlockHeader, stated: readonly unknown[]): bigint | undefined {
    const fitting = this.possible(header).filter((price) => stated.every((one) => statedPrice(one) === price));
    return fitting.length === 1 ? fitting[0] : undefined;
  }

  /** Returns what a node states for the next block; nothing if it is above {@link maxNext}. */
  next(header: BlockHeader, stated: unknown): bigint | undefined {
    const price = statedPrice(stated);
    return price !== undefined && price <= this.maxNext(header) ? price : undefined;
  }

  /** Returns twice the price, which leaves room for some full blocks after this one. */
  maxNext(header: BlockHeader): bigint {
    return 2n * this.possible(header).reduce((highest, price) => (price > highest ? price : highest));
  }

  /** Returns the different prices that the block can have. Before Cancun that is 0, as nodes write it. */
  private possible(header: BlockHeader): bigint[] {
    const excess = HeaderJson.number(header, 'excessBlobGas');
    if (excess === undefined) {
      return [0n];
    }
    return [...new Set(this.schedules(header).map((one) => blobPrice(excess, one.baseFeeUpdateFraction)))];
  }

  private agreed<T>(header: BlockHeader, value: (schedule: BlobSchedule) => T): T | undefined {
    const values = this.schedules(header).map(value);
    return new Set(values).size === 1 ? values[0] : undefined;
  }

  /** Returns the schedules that a block can have. */
  private schedules(header: BlockHeader): BlobSchedule[] {
    const known = this.knownSchedules(header);
    const blobs = this.stated();
    if (blobs === undefined || blobs.since > header.timestamp || !isUsable(blobs.schedule)) {
      return known;
    }
    const isBelieved = this.trustsParties || known.some((one) => isSameSchedule(one, blobs.schedule));
    return isBelieved ? [blobs.schedule] : [...known, blobs.schedule];
  }

  /** The header's fields count before its time, since development chains take mainnet's id with other rules. */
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

/** With a smaller fraction than any fork has had, the series of a price would not end in time. */
function isUsable({ target, max, baseFeeUpdateFraction }: BlobSchedule): boolean {
  return target > 0n && max >= target && baseFeeUpdateFraction >= CANCUN.baseFeeUpdateFraction;
}

/** Headers of Prague and Osaka look alike. On an unknown chain the newer rules count, as they do for calls. */
function hasReservePrice({ fields, timestamp }: BlockHeader, chainId: number): boolean {
  return fields.requestsHash !== undefined && timestamp >= (SCHEDULES[chainId]?.osaka ?? 0);
}

function statedPrice(stated: unknown): bigint | undefined {
  return isQuantity(stated) ? BigInt(stated) : undefined;
}

import type { BlockHeader } from '../../view/block-header.js';
import { BLOB_FRACTIONS, blobPrice, SCHEDULES } from '../evm/forks.js';
import { HeaderJson } from './header-json.js';
import { isQuantity } from './rlp-shape.js';

/**
 * The price of blob gas in a chain's blocks. It follows from the header's excess and a constant that no header states
 * (EIP-4844, EIP-7892). On mainnet, Sepolia and Hoodi the block's fork tells the constant. On other chains it may be any
 * that Ethereum has had.
 */
export class BlobPrices {
  constructor(private readonly chainId: number) {}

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
    return [...new Set(this.fractions(header).map((fraction) => blobPrice(excess, fraction)))];
  }

  /** The header's fields count before its time, since development chains take mainnet's id with other rules. */
  private fractions({ fields, timestamp }: BlockHeader): bigint[] {
    const schedule = SCHEDULES[this.chainId];
    if (schedule === undefined) {
      return Object.values(BLOB_FRACTIONS);
    }
    if (fields.requestsHash === undefined) {
      return [BLOB_FRACTIONS.cancun];
    }
    if (fields.blockAccessListHash !== undefined || timestamp >= schedule.bpo2) {
      return [BLOB_FRACTIONS.bpo2];
    }
    return [timestamp >= schedule.bpo1 ? BLOB_FRACTIONS.bpo1 : BLOB_FRACTIONS.prague];
  }
}

function statedPrice(stated: unknown): bigint | undefined {
  return isQuantity(stated) ? BigInt(stated) : undefined;
}

import { RLP } from '@ethereumjs/rlp';
import { bytesToBigInt } from '@ethereumjs/util';
import type { BlockHeader } from '../../view/block-header.js';
import type { BlockTransactions } from './block-transactions.js';
import { HeaderJson } from './header-json.js';
import { rlpItems } from './rlp-items.js';
import type { Transaction } from './transaction.js';

const SAMPLES_PER_BLOCK = 3;
const MIN_SAMPLED_TIP = 2n;
/** A builder could otherwise cost every wallet an ecrecover for each of thousands of its own transactions. */
const MAX_CANDIDATES = 64;

interface Paid {
  readonly index: number;
  readonly tip: bigint;
}

/** The tips that a block's transactions paid. They outlast an eviction, so that large blocks change no suggested fee. */
export class BlockTips {
  private readonly rlp: Uint8Array;
  private lowest: bigint[] | undefined;

  constructor(
    private readonly header: BlockHeader,
    decoded: readonly Transaction[],
    private readonly transactions: BlockTransactions,
  ) {
    const baseFee = HeaderJson.baseFee(header);
    this.rlp = RLP.encode(decoded.map((one) => one.tip(baseFee)).map((tip) => (tip > 0n ? tip : 0n)));
  }

  get bytes(): number {
    return this.rlp.length;
  }

  ascending(): Paid[] {
    return rlpItems(rlpItems(this.rlp)[0].content)
      .map(({ content }, index) => ({ index, tip: bytesToBigInt(content) }))
      .sort((one, other) => Number(one.tip - other.tip));
  }

  /**
   * Samples the lowest tips, once, since each takes an ecrecover. Skips the fee recipient's own transactions, which do not
   * reflect the market.
   */
  sampleLowest(): readonly bigint[] {
    if (this.lowest === undefined) {
      const tips: bigint[] = [];
      const candidates = this.ascending().filter(({ tip }) => tip >= MIN_SAMPLED_TIP);
      for (const { index, tip } of candidates.slice(0, MAX_CANDIDATES)) {
        if (tips.length < SAMPLES_PER_BLOCK && this.transactions.at(index).sender !== this.header.fields.miner) {
          tips.push(tip);
        }
      }
      this.lowest = tips;
    }
    return this.lowest;
  }
}

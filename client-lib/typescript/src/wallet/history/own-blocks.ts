import type { Hex } from '../../hex.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { Clock } from '../clock.js';
import type { SentStore } from './sent-store.js';
import type { SentTransaction } from './sent-transaction.js';

const OPEN_MILLIS = 30_000;
/** A scan that happens to run meanwhile ends that time. A request counts once or twice. */
const MAX_MISSES = 64;

/**
 * Finds the block of one of the user's transactions, but only just after that transaction was answered, which is when MetaMask
 * asks. Otherwise any caller could try the hashes of all old blocks, and the one that is answered would name the user.
 */
export class OwnBlocks {
  private readonly answeredAt = new Map<Hex, number>();
  private misses = 0;

  constructor(
    private readonly sent: SentStore,
    private readonly clock: Clock,
  ) {}

  noteAnswer(transaction: Hex): void {
    this.expire();
    if (this.sent.find(transaction)?.outcome?.receipt) {
      this.misses = this.answeredAt.size === 0 ? 0 : this.misses;
      this.answeredAt.set(transaction, this.clock.now());
    }
  }

  numberOf(block: Hex): number | undefined {
    return this.transactionsIn(block).at(0)?.searched?.number;
  }

  /** Returns a stored block, with the hashes of its transactions, unless a reorg could still replace it. */
  settled(block: Hex): Json | undefined {
    return this.transactionsIn(block).find(({ isSettled, outcome }) => isSettled && outcome?.block)?.outcome?.block;
  }

  private transactionsIn(block: Hex): SentTransaction[] {
    this.expire();
    const found = this.sent
      .all()
      .filter(({ hash, outcome, searched }) => this.answeredAt.has(hash) && outcome && searched?.hash === block);
    if (found.length === 0 && ++this.misses >= MAX_MISSES) {
      this.answeredAt.clear();
    }
    return found;
  }

  private expire(): void {
    this.answeredAt.forEach((at, hash) => this.clock.now() - at >= OPEN_MILLIS && this.answeredAt.delete(hash));
  }
}

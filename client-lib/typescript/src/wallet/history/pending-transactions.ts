import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import { hashOf } from '../rpc/parameters.js';
import type { SentStore } from './sent-store.js';
import { ageOf, type SentTransaction } from './sent-transaction.js';

const MAX_NAMED = 16;

/** A transaction of the user that has not been seen in a block. */
export interface PendingTransaction {
  readonly hash: Hex;
  readonly from: Hex;
  readonly nonce: number;
  /** The recipient; null if the transaction creates a contract. */
  readonly to: Hex | null;
  /** In wei. */
  readonly value: bigint;
  /** The number of blocks since it was last sent. */
  readonly ageBlocks: number;
}

/** A transaction that has stopped counting towards the pending nonce, but is not cancelled. */
export interface DroppedTransaction {
  readonly hash: Hex;
  /** The sender's transactions with higher nonces, which may be mined as soon as this one's nonce is used. */
  readonly later: readonly Hex[];
  /** The text to show to the user. */
  readonly message: string;
}

/**
 * Shows the user the pending transactions, and says what it means when one stops counting. Sends no request.
 *
 * @internal
 */
export class PendingTransactions {
  constructor(
    private readonly sent: SentStore,
    private readonly latest: () => Block | undefined,
    private readonly tell?: (dropped: DroppedTransaction) => void,
  ) {}

  /** Returns the pending transactions in the order of their nonces; none until there is a latest block. */
  list(): PendingTransaction[] {
    const block = this.latest();
    return this.unmined().flatMap((one) => {
      if (block === undefined || !this.sent.isPending(one, block)) {
        return [];
      }
      const { from, to, value } = one.pending!;
      const ageBlocks = Math.max(0, ageOf(one, block));
      return { hash: one.hash, from, nonce: nonceOf(one), to, value: BigInt(value), ageBlocks };
    });
  }

  /**
   * Frees a transaction's nonce; undefined unless it is listed. Its record stays, so that its receipt is found without
   * further traffic if it is mined after all.
   */
  forget(given: string): DroppedTransaction | undefined {
    const hash = hashOf('hash', given);
    return this.list().some((one) => one.hash === hash) ? this.drop(this.sent.find(hash)!, 'is forgotten') : undefined;
  }

  /** Marks a transaction as dropped and tells the user, unless it was resent, removed or marked meanwhile. */
  drop(one: SentTransaction, fate: string): DroppedTransaction | undefined {
    const known = this.sent.find(one.hash);
    if (known?.sequence !== one.sequence || known.isDropped) {
      return undefined;
    }
    this.sent.amend(one, { isDropped: true });
    const later = this.unmined().filter(
      (other) => other.pending?.from === one.pending?.from && nonceOf(other) > nonceOf(one),
    );
    const named = later.slice(0, MAX_NAMED).map(nameOf).join(', ');
    const rest = later.length > MAX_NAMED ? ` and ${later.length - MAX_NAMED} more` : '';
    const message =
      `Transaction ${nameOf(one)} ${fate}. This cancels nothing: it can be mined until another one with its nonce is.` +
      (named && ` Once that nonce is used, these later ones may be mined: ${named}${rest}.`);
    const dropped = { hash: one.hash, later: later.map(({ hash }) => hash), message };
    this.tell?.(dropped);
    return dropped;
  }

  private unmined(): SentTransaction[] {
    return this.sent
      .all()
      .filter(({ pending, outcome }) => pending && !outcome)
      .sort((one, other) => nonceOf(one) - nonceOf(other));
  }
}

function nonceOf({ pending }: SentTransaction): number {
  return Number(pending?.nonce);
}

function nameOf(one: SentTransaction): string {
  return `${one.hash} (nonce ${nonceOf(one)})`;
}

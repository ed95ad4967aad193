import type { Block } from '../../read/account.js';
import { ALIGNED } from '../blocks/block-range.js';
import type { Json } from '../blocks/rlp-shape.js';
import type { Notes } from '../../read/corruption.js';
import type { Hex } from '../../hex.js';

/** So many blocks, some three hours, a transaction counts as pending. Nodes drop one after about that time. */
export const PENDING_BLOCKS = 1024;

const MAX_TRANSACTIONS = 256;

/** What wallets get once a nonce is used; both are null if another transaction has used it. */
export interface Outcome {
  readonly transaction: Json | null;
  readonly receipt: Json | null;
}

/** A transaction that went to the wallet or the relay, and how far it was looked for. Secret. */
export interface Sent {
  readonly hash: Hex;
  /** Its JSON while it is in no block; unknown if a wallet has signed it. */
  readonly pending?: Json | undefined;
  /** Orders the transactions with one nonce. */
  readonly sequence: number;
  /** False while the relay has not said that it took it. */
  readonly isAccepted: boolean;
  /** The latest block when it was first sent, if there was one. */
  readonly sentAt?: number | undefined;
  /** The one when it was last sent. */
  readonly resentAt?: number | undefined;
  /** The last block that was looked through; the one of the outcome if there is any. */
  readonly searched?: Pick<Block, 'number' | 'hash'> | undefined;
  readonly outcome?: Outcome | undefined;
  /** Whether the outcome's block was seen deep in the chain. */
  readonly isSettled?: boolean;
}

/** The transactions that were sent, where they outlive a page. Secret. */
export class SentStore {
  private text = '';
  private parsed: readonly Sent[] = [];

  constructor(
    private readonly notes: Notes,
    private readonly key: string,
  ) {}

  /** Returns all, oldest first. Another tab may have added some. */
  all(): readonly Sent[] {
    try {
      const text = this.notes.getItem(this.key) ?? '';
      if (text !== this.text) {
        this.text = text;
        this.parsed = (JSON.parse(text) as Sent[]).filter(({ hash }) => typeof hash === 'string');
      }
    } catch {
      // What is in memory has to do.
    }
    return this.parsed;
  }

  find(hash: Hex): Sent | undefined {
    return this.all().find((one) => one.hash === hash);
  }

  /** Adds a transaction as the newest, in place of what was known of it. The oldest goes if there are too many. */
  add(sent: Omit<Sent, 'sequence'>): void {
    const sequence = (this.all().at(-1)?.sequence ?? 0) + 1;
    this.keep([...this.all().filter(({ hash }) => hash !== sent.hash), { ...sent, sequence }].slice(-MAX_TRANSACTIONS));
  }

  /** Notes the progress of a search, unless the transaction was sent again or removed meanwhile. */
  update(sent: Sent): void {
    this.keep(this.all().map((one) => (one.hash === sent.hash && one.sequence === sent.sequence ? sent : one)));
  }

  remove(hash: Hex): void {
    this.keep(this.all().filter((one) => one.hash !== hash));
  }

  /** Returns whether a node would still have this transaction in its pool, if it is in no block. */
  isPending(one: Sent, block: Block): boolean {
    const replaces = (other: Sent): boolean =>
      other.isAccepted &&
      other.sequence > one.sequence &&
      other.pending?.from === one.pending?.from &&
      other.pending?.nonce === one.pending?.nonce;
    return isRecent(one, block) && !this.all().some(replaces);
  }

  /** Returns the nonce that follows on an account's pending transactions. */
  nextNonce(sender: Hex, nonce: number, block: Block): number {
    const own = this.all().filter((one) => isRecent(one, block) && one.pending?.from === sender);
    const used = new Set(own.map(({ pending }) => Number(pending?.nonce)));
    let next = nonce;
    while (used.has(next)) {
      next++;
    }
    return next;
  }

  private keep(all: readonly Sent[]): void {
    this.parsed = all;
    try {
      const text = JSON.stringify(all);
      this.notes.setItem(this.key, text);
      this.text = text;
    } catch {
      // The storage is full. They are forgotten with the page.
    }
  }
}

/** Returns how many blocks ago a transaction was last sent. */
export function ageOf({ sentAt, resentAt }: Sent, block: Block): number {
  return block.number - (resentAt ?? sentAt ?? block.number);
}

function isRecent(one: Sent, block: Block): boolean {
  const age = ageOf(one, block);
  return one.isAccepted && !one.isSettled && age <= PENDING_BLOCKS && age >= -ALIGNED;
}

import type { Block } from '../../read/account.js';
import type { Notes } from '../../read/corruption.js';
import type { Hex } from '../../hex.js';
import type { Json } from '../blocks/rlp-shape.js';
import { isRecent, type SentTransaction } from './sent-transaction.js';

/** Fewer than the gateway keeps: a page's storage holds some 5 million characters. */
const MAX_TRANSACTIONS = 256;
/** The newest transactions keep their blocks while those have so many transactions together: some 20 of mainnet. */
const MAX_KEPT_HASHES = 8192;
/** A block's other fields take the room of so many hashes. */
const HEADER_HASHES = 64;

/** The transactions that were sent, where they outlive a page. Secret. */
export class SentStore {
  private text = '';
  private parsed: readonly SentTransaction[] = [];

  constructor(
    private readonly notes: Notes,
    private readonly key: string,
  ) {}

  /** Returns all, oldest first. Another tab may have added some. */
  all(): readonly SentTransaction[] {
    try {
      const text = this.notes.getItem(this.key) ?? '';
      if (text !== this.text) {
        this.text = text;
        this.parsed = (JSON.parse(text) as SentTransaction[]).filter(({ hash }) => typeof hash === 'string');
      }
    } catch {
      // What is in memory has to do.
    }
    return this.parsed;
  }

  find(hash: Hex): SentTransaction | undefined {
    return this.all().find((one) => one.hash === hash);
  }

  /** Returns the number of the block with this hash, if one of the transactions is in it. */
  numberOfBlock(hash: Hex): number | undefined {
    return this.all().find(({ outcome, searched }) => outcome && searched?.hash === hash)?.searched?.number;
  }

  /** Returns the block with this hash, if it is kept with a transaction that is deep in the chain. */
  settledBlock(hash: Hex): Json | undefined {
    return this.all().find(({ isSettled, outcome }) => isSettled && outcome?.block?.hash === hash)?.outcome?.block;
  }

  /** Adds a transaction as the newest, in place of what was known of it. The oldest goes if there are too many. */
  add(sent: Omit<SentTransaction, 'sequence'>): void {
    const sequence = (this.all().at(-1)?.sequence ?? 0) + 1;
    this.keep([...this.all().filter(({ hash }) => hash !== sent.hash), { ...sent, sequence }].slice(-MAX_TRANSACTIONS));
  }

  /** Notes the progress of a search, unless the transaction was sent again or removed meanwhile. */
  update(sent: SentTransaction): void {
    const all = this.all().map((one) => (one.hash === sent.hash && one.sequence === sent.sequence ? sent : one));
    this.keep(withoutOldBlocks(all));
  }

  remove(hash: Hex): void {
    this.keep(this.all().filter((one) => one.hash !== hash));
  }

  /** Returns whether a node would still have this transaction in its pool, if it is in no block. */
  isPending(one: SentTransaction, block: Block): boolean {
    const replaces = (other: SentTransaction): boolean =>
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

  private keep(all: readonly SentTransaction[]): void {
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

function withoutOldBlocks(all: readonly SentTransaction[]): SentTransaction[] {
  let hashes = 0;
  return [...all]
    .reverse()
    .map((one) => {
      const { outcome } = one;
      if (outcome?.block === undefined) {
        return one;
      }
      hashes += HEADER_HASHES + (outcome.block.transactions as unknown[]).length;
      return hashes > MAX_KEPT_HASHES ? { ...one, outcome: { ...outcome, block: undefined } } : one;
    })
    .reverse();
}

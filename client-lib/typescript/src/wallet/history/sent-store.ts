import type { Block } from '../../read/account.js';
import type { Notes } from '../../read/corruption.js';
import type { Hex } from '../../hex.js';
import { nonceAfter } from '../blocks/authorizations.js';
import type { ChainId } from '../head/chain-id.js';
import { failed, type ProviderError } from '../rpc/rpc-error.js';
import { withinLimits } from './eviction.js';
import { ageOf, isDeep, isLive, MAX_PENDING_BLOCKS, type SentTransaction, UNDATED } from './sent-transaction.js';

/**
 * Each of the user's mined transactions is stored with its block. Together, the stored blocks may list this many
 * transaction hashes (about 20 mainnet blocks' worth). Beyond that limit, the oldest blocks are dropped.
 */
const MAX_KEPT_HASHES = 8192;
/** The limit on stored blocks counts their transaction hashes. Each header counts as this number of hashes. */
const HEADER_HASHES = 64;

export function unstoredError(): ProviderError {
  return failed("The transaction was not sent, since 'notes' cannot store it. Free some storage, and send again.");
}

/**
 * Stores the transactions that the user has sent, in storage that survives a page reload. Holds data that could
 * identify the user.
 */
export class SentStore {
  private text = '';
  private parsed: readonly SentTransaction[] = [];
  private readonly adopted: SentStore[] = [];
  private latest: Block | undefined;
  /** The spaces that follow the stored records, as room for submissions that are under way. */
  private reserved = 0;

  /** @param remembers whether settled and expired transactions are stored too, and not only kept in memory */
  constructor(
    private readonly notes: Notes,
    private readonly key: string,
    private readonly remembers = true,
  ) {
    if (!remembers && !this.all().every((one) => this.isStored(one))) {
      this.save(this.parsed);
    }
  }

  /** Opens the store of the chain in use, with those of its transactions that were stored under another id. */
  static ofChain(notes: Notes, chainId: ChainId, remembers: boolean): SentStore {
    const open = (id: number): SentStore => new SentStore(notes, `morphogen-sent-${id}`, remembers);
    const sent = open(chainId.value);
    if (chainId.value !== chainId.configured) {
      sent.adopt(open(chainId.configured), chainId.value);
    }
    // Else a party could hide the user's transactions by stating no id, and the search for them would be seen.
    for (const id of chainId.unconfirmed()) {
      sent.adopt(open(id), id);
    }
    return sent;
  }

  /**
   * Returns all sent transactions, oldest first. Rereads the storage, since another browser tab may have added some.
   */
  all(): readonly SentTransaction[] {
    try {
      const text = this.notes.getItem(this.key) ?? '';
      if (text !== this.text) {
        this.text = text;
        const stored = (JSON.parse(text) as SentTransaction[]).filter(({ hash }) => typeof hash === 'string');
        // Keep what is no longer stored, since the parties would see a search for it.
        const others = this.parsed.filter(
          (one) => !this.remembers && one.isAccepted && !stored.some(({ hash }) => hash === one.hash),
        );
        this.parsed = withinLimits([...others, ...stored]);
      }
    } catch {
      // The storage is unreadable or corrupt, so use the copy in memory.
    }
    return this.parsed;
  }

  /**
   * Copies a chain's transactions from another store. A wallet uses that of the default id while it does not know
   * its chain. Those that name no chain are copied only into an empty store.
   */
  adopt(other: SentStore, chainId: number): void {
    this.adopted.push(other);
    const own = this.all();
    const missing = other.all().filter(({ hash, pending, outcome }) => {
      const named = (pending ?? outcome?.transaction)?.chainId;
      return !this.find(hash) && (named ? Number(named) === chainId : own.length === 0);
    });
    if (missing.length > 0) {
      this.save([...missing, ...own]);
    }
  }

  /** Lets the undated transactions age from this block, which must be fresh. */
  date({ number }: Block): void {
    for (const one of this.all().filter(({ resentAt }) => resentAt === UNDATED)) {
      this.amend(one, { resentAt: number });
    }
  }

  /** Unless the store remembers, deletes the stored copies of the transactions that are over at this block. */
  prune(latest: Block): void {
    if (!this.remembers && latest.number !== this.latest?.number) {
      this.latest = latest;
      const over = this.all().filter((one) => !this.isStored(one));
      for (const other of this.adopted) {
        over.filter(({ hash }) => other.find(hash)).forEach(({ hash }) => other.remove(hash));
      }
      if (over.some(({ hash }) => this.text.includes(hash))) {
        this.save(this.parsed);
      }
    }
  }

  find(hash: Hex): SentTransaction | undefined {
    return this.all().find((one) => one.hash === hash);
  }

  /** Stores a transaction as the newest, replacing any record with the same hash. */
  add(sent: Omit<SentTransaction, 'sequence'>): void {
    const sequence = Math.max(0, ...this.all().map((one) => one.sequence)) + 1;
    this.save([...this.all().filter(({ hash }) => hash !== sent.hash), { ...sent, sequence }]);
  }

  /**
   * Runs a submission while the storage keeps room for that many further characters. Returns undefined instead if it does
   * not take all records and that room.
   */
  tryWithRoom<T>(chars: number, submit: () => Promise<T>): Promise<T> | undefined {
    if (
      !this.tryWrite(
        this.all().filter((one) => this.isStored(one)),
        this.reserved + chars,
      )
    ) {
      return undefined;
    }
    this.reserved += chars;
    return Promise.resolve()
      .then(submit)
      .finally(() => {
        this.reserved -= chars;
        this.save(this.all());
      });
  }

  /** Saves the progress of the search for a transaction, unless the transaction was resent or removed meanwhile. */
  update(sent: SentTransaction): void {
    const { sentAt, searched, outcome, isSettled } = sent;
    this.amend(sent, { sentAt, searched, outcome, isSettled });
  }

  /** Changes some fields of a transaction, unless it was resent or removed meanwhile. */
  amend({ hash, sequence }: SentTransaction, fields: Partial<SentTransaction>): void {
    const all = this.all().map((one) => (one.hash === hash && one.sequence === sequence ? { ...one, ...fields } : one));
    this.save(withoutOldBlocks(all));
  }

  remove(hash: Hex): void {
    this.save(this.all().filter((one) => one.hash !== hash));
  }

  /** Returns the last transaction that was accepted with this sender and nonce, which replaces the others. */
  withNonce(sender: Hex, nonce: number): SentTransaction | undefined {
    return this.all()
      .filter(({ isAccepted, pending }) => isAccepted && pending?.from === sender && Number(pending?.nonce) === nonce)
      .sort((one, other) => one.sequence - other.sequence)
      .at(-1);
  }

  /** Returns whether an unmined transaction is probably still in the mempool. */
  isPending({ hash, pending }: SentTransaction, block: Block): boolean {
    const last = pending && this.withNonce(pending.from, Number(pending.nonce));
    return last?.hash === hash && isLive(last, block);
  }

  /** Returns the lowest nonce, starting at `nonce`, that none of the sender's pending transactions uses. */
  nextNonce(sender: Hex, nonce: number, block: Block): number {
    const last = this.withNonce(sender, nonce);
    return last && isLive(last, block) ? this.nextNonce(sender, nonceAfter(last.pending!), block) : nonce;
  }

  private isStored(one: SentTransaction): boolean {
    const { latest } = this;
    return (
      this.remembers || !(one.isSettled || (latest && (isDeep(one, latest) || ageOf(one, latest) > MAX_PENDING_BLOCKS)))
    );
  }

  private save(all: readonly SentTransaction[]): void {
    this.parsed = withinLimits(all);
    const stored = this.parsed.filter((one) => this.isStored(one));
    // A full storage keeps the records as they were when it was last written. The chain can supply the rest again.
    if (!this.tryWrite(stored)) {
      this.tryWrite(stored.filter(({ isAccepted }) => isAccepted));
    }
  }

  private tryWrite(records: readonly SentTransaction[], padding = this.reserved): boolean {
    try {
      const text = JSON.stringify(records) + ' '.repeat(padding);
      this.notes.setItem(this.key, text);
      this.text = text;
      return true;
    } catch {
      return false;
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

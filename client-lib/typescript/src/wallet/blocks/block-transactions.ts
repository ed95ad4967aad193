import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';
import { afterPendingEvents } from '../event-loop.js';
import { evictedError, type OwnTransaction } from './block-memory.js';
import { HashList } from './hash-list.js';
import { PackedList } from './packed-list.js';
import { Transaction } from './transaction.js';

/** Number of senders to recover between yields to the event loop. Each ecrecover takes a few milliseconds. */
const SENDERS_AT_ONCE = 8;
/** A flag that says whether the sender is known, and its address. */
const SENDER_BYTES = 21;

const lowBitsOf = (nonce: Hex): number => Number(BigInt.asUintN(32, BigInt(nonce)));

/**
 * A block's transactions, compressed, and indexed by hash and nonce. What an eviction spares names the user, so every
 * request that is not for the user's own transaction must call `requireWhole` or use `publicHashes`.
 */
export class BlockTransactions {
  readonly length: number;
  private readonly packed: PackedList;
  private hashes: HashList;
  private nonces: Uint32Array;
  private senders: Uint8Array | undefined;
  private recovery: Promise<void> | undefined;

  constructor(
    transactions: readonly Transaction[],
    private readonly blockNumber: number,
  ) {
    this.length = transactions.length;
    this.packed = new PackedList(
      transactions.map(({ raw }) => raw),
      blockNumber,
    );
    this.hashes = new HashList(transactions.map(({ hash }) => hash));
    this.nonces = Uint32Array.from(transactions, ({ nonce }) => lowBitsOf(nonce));
  }

  get isWhole(): boolean {
    return this.packed.isWhole;
  }

  /** The memory that an eviction frees. Senders count even before a request has had them recovered. */
  get bytes(): number {
    return this.isWhole
      ? this.packed.bytes + this.hashes.bytes + this.nonces.byteLength + SENDER_BYTES * this.length
      : 0;
  }

  /** The hashes that any caller may search; none after an eviction. */
  get publicHashes(): HashList {
    return this.isWhole ? this.hashes : HashList.EMPTY;
  }

  get hasHashes(): boolean {
    return this.hashes.length === this.length;
  }

  requireWhole(): void {
    this.packed.requireWhole();
  }

  hashAt(index: number): Hex {
    if (!this.hasHashes) {
      throw evictedError(this.blockNumber);
    }
    return this.hashes.at(index);
  }

  /** Always recovers the sender. A cached one would tell a caller, by the time, which transaction the user has read. */
  at(index: number): Transaction {
    return Transaction.ofRaw(this.packed.at(index));
  }

  all(): Transaction[] {
    return Array.from(this.packed.entries(), ([index, raw]) => this.decoded(index, raw));
  }

  /** Returns the position of the user's transaction or of its replacement, or -1. */
  async indexOfOwn(own: OwnTransaction): Promise<number> {
    const [same, alike] = this.candidatesFor([own]);
    for (const [count, index] of same.length > 0 ? [] : alike.entries()) {
      await yieldAfter(count);
      const { nonce, sender } = this.decoded(index, this.packed.at(index));
      if (nonce === own.nonce && sender === own.from) {
        return index;
      }
    }
    return same.at(0) ?? -1;
  }

  /** Returns the positions of these transactions, and those of others that might replace them. Recovers no sender. */
  candidatesFor(own: readonly OwnTransaction[]): [number[], number[]] {
    const nonces = new Set(own.flatMap(({ nonce }) => (nonce === undefined ? [] : lowBitsOf(nonce))));
    return [
      own.map(({ hash }) => this.hashes.indexOf(hash)).filter((index) => index >= 0),
      this.isWhole ? [...this.nonces.keys()].filter((i) => nonces.has(this.nonces[i])) : this.packed.sparedIndexes,
    ];
  }

  evict(own: readonly OwnTransaction[]): void {
    const candidates = this.candidatesFor(own);
    candidates.forEach((indexes) => this.packed.spare(indexes));
    this.packed.evict();
    // The user's receipt is stored with its block, which lists all hashes.
    this.hashes = candidates[0].length > 0 ? this.hashes : HashList.EMPTY;
    this.nonces = new Uint32Array();
    this.senders = undefined;
  }

  /**
   * Recovers and caches all senders, yielding to the event loop between batches. Call before serializing a full block or
   * its receipts: recovering every sender in one go would freeze the web page.
   */
  recoverSenders(): Promise<void> {
    this.recovery ??= this.recoverInBatches();
    return this.recovery;
  }

  private async recoverInBatches(): Promise<void> {
    for (const [index, raw] of this.packed.entries()) {
      await yieldAfter(index);
      this.requireWhole();
      this.decoded(index, raw);
    }
  }

  private decoded(index: number, raw: Uint8Array): Transaction {
    if (!this.isWhole) {
      return Transaction.ofRaw(raw);
    }
    this.senders ??= new Uint8Array(SENDER_BYTES * this.length);
    const entry = this.senders.subarray(SENDER_BYTES * index, SENDER_BYTES * (index + 1));
    const transaction = Transaction.ofRaw(raw, entry[0] === 1 ? bytesToHex(entry.subarray(1)) : undefined);
    entry.set([1, ...hexToBytes(transaction.sender)]);
    return transaction;
  }
}

async function yieldAfter(recovered: number): Promise<void> {
  if (recovered > 0 && recovered % SENDERS_AT_ONCE === 0) {
    await new Promise<void>(afterPendingEvents);
  }
}

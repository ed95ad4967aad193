import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import type { PersistedJson } from './persisted-json.js';
import { isCode, isLeaf } from './leaf.js';

/** Holds one call of each contract on the longest list of public contracts, and some 2,000 others. */
const MAX_TARGETS = 12_288;
const MAX_REQUESTS = 256;
const MAX_LEAVES = 16_384;
/** An entry has up to some 110 bytes, so this wait between saves keeps the writes near 1 GB a day at worst. */
const SAVE_MILLIS_PER_ENTRY = 10;

interface StoredReads {
  readonly targets: readonly string[];
  readonly reads: readonly [key: string, leaves: readonly Leaf[]][];
}

/**
 * The user's read history: which contracts and selectors were called, and which state recent RPC requests read. Holds
 * private data.
 */
export class ReadHistory {
  private readonly targets = new Recent<string, true>(MAX_TARGETS);
  private readonly reads = new Recent<string, readonly Leaf[]>(MAX_LEAVES, ({ length }) => length);
  private saveDue = -Infinity;

  constructor(private readonly store: PersistedJson<StoredReads>) {
    store.load(({ targets, reads }) => {
      targets.forEach((target) => this.targets.set(target, true));
      reads.forEach(([key, leaves]) => this.put(key, leaves.filter(isLeaf)));
    });
  }

  isNew({ targets }: CallProfile): boolean {
    return targets.some((target) => !this.targets.get(target));
  }

  /** Returns the accounts, slots and code that the same RPC request read last time. */
  of(profile: CallProfile): readonly Leaf[] {
    return this.find(profile) ?? [];
  }

  /** Returns the same, or undefined for a request that has never ended. */
  find({ key }: CallProfile): readonly Leaf[] | undefined {
    return this.reads.get(key);
  }

  /**
   * Returns the accounts and slots that recent RPC requests read, newest first, for prefetching. Omits bytecode: a
   * bytecode lookup also needs the account, and so could add a lookup for an account that the wallet has only read
   * without PIR.
   */
  newest(maxCount: number): Leaf[] {
    const newest: Leaf[] = [];
    for (const [, leaves] of [...this.reads].reverse()) {
      for (const leaf of leaves) {
        if (newest.length >= maxCount) {
          return newest;
        }
        if (!isCode(leaf)) {
          newest.push(leaf);
        }
      }
    }
    return newest;
  }

  /** Records a finished RPC request and the state that it read. */
  add(profile: CallProfile, leaves: readonly Leaf[]): void {
    if (this.isNew(profile) || leaves.join() !== this.of(profile).join()) {
      this.store.markChanged();
    }
    profile.targets.forEach((target) => this.targets.set(target, true));
    this.put(profile.key, leaves);
  }

  /** Persists the read history if it has changed. */
  save(): void {
    this.store.save(() => ({ targets: [...this.targets].map(([target]) => target), reads: [...this.reads] }));
  }

  /** Saves the less often the longer the history is, since each save writes all of it. */
  saveIfDue(now: number): void {
    if (now >= this.saveDue) {
      const entries = [...this.reads].reduce((sum, [, { length }]) => sum + 1 + length, [...this.targets].length);
      this.saveDue = now + SAVE_MILLIS_PER_ENTRY * entries;
      this.save();
    }
  }

  private put(key: string, leaves: readonly Leaf[]): void {
    this.reads.set(key, leaves);
    if (this.reads.size > MAX_REQUESTS) {
      const [[oldest]] = this.reads;
      this.reads.delete(oldest);
    }
  }
}

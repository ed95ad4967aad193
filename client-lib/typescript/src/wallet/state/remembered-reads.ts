import { Recent } from '../../recent.js';
import type { Leaf } from '../evm/leaves.js';
import type { CallProfile } from './call-profile.js';
import type { Kept } from './kept.js';
import { isCode, isLeaf } from './leaf.js';

const MAX_TARGETS = 8192;
const MAX_REQUESTS = 256;
const MAX_LEAVES = 16_384;

interface StoredReads {
  readonly targets: readonly string[];
  readonly reads: readonly [key: string, leaves: readonly Leaf[]][];
}

/** The user's history: which contracts and selectors were called, and which leaves the last requests read. Secret. */
export class RememberedReads {
  private readonly targets = new Recent<string, true>(MAX_TARGETS);
  private readonly reads = new Recent<string, readonly Leaf[]>(MAX_LEAVES, ({ length }) => length);

  constructor(private readonly kept: Kept<StoredReads>) {
    kept.load(({ targets, reads }) => {
      targets.forEach((target) => this.targets.set(target, true));
      reads.forEach(([key, leaves]) => this.keep(key, leaves.filter(isLeaf)));
    });
  }

  isNew({ targets }: CallProfile): boolean {
    return targets.some((target) => !this.targets.get(target));
  }

  /** Returns what a request read last time. */
  of({ key }: CallProfile): readonly Leaf[] {
    return this.reads.get(key) ?? [];
  }

  /** Returns the accounts and slots that the last requests read, newest first. Code may be that of an account in a warm-up. */
  newest(maxCount: number): Leaf[] {
    return [...this.reads]
      .reverse()
      .flatMap(([, leaves]) => leaves)
      .filter((leaf) => !isCode(leaf))
      .slice(0, maxCount);
  }

  /** Notes a request that has come to its end. */
  add(profile: CallProfile, leaves: readonly Leaf[]): void {
    if (this.isNew(profile) || leaves.join() !== this.of(profile).join()) {
      this.kept.markChanged();
    }
    profile.targets.forEach((target) => this.targets.set(target, true));
    this.keep(profile.key, leaves);
  }

  /** Writes the notes if anything has changed. */
  save(): void {
    this.kept.save(() => ({ targets: [...this.targets].map(([target]) => target), reads: [...this.reads] }));
  }

  private keep(key: string, leaves: readonly Leaf[]): void {
    this.reads.set(key, leaves);
    if (this.reads.size > MAX_REQUESTS) {
      const [[oldest]] = this.reads;
      this.reads.delete(oldest);
    }
  }
}

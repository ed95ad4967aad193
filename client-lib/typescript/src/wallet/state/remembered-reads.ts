import type { Leaf } from '../evm/leaves.js';
import { Recent } from '../../recent.js';
import type { Kept } from './kept.js';
import { isLeaf } from './leaf.js';
import type { Request } from './call-profile.js';

const MAX_TARGETS = 4096;
const MAX_LEAVES = 8192;
/** So at most 256 requests are remembered. */
const LEAST_WEIGHT = 32;

export interface History {
  readonly targets: readonly string[];
  readonly reads: readonly [key: string, leaves: readonly Leaf[]][];
}

/** The user's history: which contracts and selectors were called, and which leaves the last requests read. Secret. */
export class RememberedReads {
  private readonly targets = new Recent<string, true>(MAX_TARGETS);
  private readonly reads = new Recent<string, readonly Leaf[]>(MAX_LEAVES, ({ length }) =>
    Math.max(LEAST_WEIGHT, length),
  );
  private hasChanged = false;

  constructor(private readonly kept: Kept<History>) {
    kept.load(({ targets, reads }) => {
      targets.forEach((target) => this.targets.set(target, true));
      reads.forEach(([key, leaves]) => this.reads.set(key, leaves.filter(isLeaf)));
    });
  }

  isNew({ targets }: Request): boolean {
    return targets.some((target) => !this.targets.get(target));
  }

  /** Returns what a request read last time. */
  of({ key }: Request): readonly Leaf[] {
    return this.reads.get(key) ?? [];
  }

  /** Returns what the last requests read, newest first. */
  newest(most: number): Leaf[] {
    return [...this.reads]
      .reverse()
      .flatMap(([, leaves]) => leaves)
      .slice(0, most);
  }

  /** Notes a request that has come to its end. */
  add(request: Request, leaves: readonly Leaf[]): void {
    this.hasChanged ||= this.isNew(request) || leaves.join() !== this.of(request).join();
    request.targets.forEach((target) => this.targets.set(target, true));
    this.reads.set(request.key, leaves);
  }

  /** Writes the notes if anything has changed. */
  save(): void {
    if (this.hasChanged) {
      this.kept.save(() => ({ targets: [...this.targets].map(([target]) => target), reads: [...this.reads] }));
      this.hasChanged = false;
    }
  }
}

import { kindOf, type Leaf } from './leaves.js';

/** The capacity of a large wave with code. */
const WAVE = { slot: 32, code: 8 };

/**
 * Fetch priorities for the state that a speculative execution found missing. Higher ranks are fetched first.
 * - `sure`: the call almost surely needs the state.
 * - `implementation`: a proxy's implementation. The call needs it too, but it rarely leads to more code to fetch.
 * - `guess`: the read may have depended on a placeholder for other missing state.
 * - `spare`: the call has not read the slot, but might.
 */
export const RANK = { spare: 0, guess: 1, implementation: 2, sure: 3 } as const;

export type Rank = (typeof RANK)[keyof typeof RANK];

export interface Wanted {
  readonly missing: readonly Leaf[];
  /** Number of leading entries of `missing` that must be fetched before the call is executed again. */
  readonly needed: number;
}

/**
 * The unfetched accounts, slots and code that a speculative execution read, in order of access. The call certainly
 * needs the first entry, since all earlier reads returned real state. Must not be logged.
 */
export class MissingLeaves {
  private readonly ranks = new Map<Leaf, Rank>();

  get size(): number {
    return this.ranks.size;
  }

  has(leaf: Leaf): boolean {
    return this.ranks.has(leaf);
  }

  add(leaf: Leaf, rank: Rank): void {
    if (rank > (this.ranks.get(leaf) ?? -1)) {
      this.ranks.set(leaf, this.ranks.size === 0 ? RANK.sure : rank);
    }
  }

  /**
   * Returns the state to fetch, by priority, and how many entries must arrive before the call runs again. Normally the
   * call waits for every entry that it almost surely needs, to save re-executions. If the missing code fills several
   * waves, the call waits for only half of the waves. It can then discover more missing state while the other waves
   * arrive.
   */
  wanted(): Wanted {
    const ranked = (rank: Rank): Leaf[] => [...this.ranks.keys()].filter((leaf) => this.ranks.get(leaf) === rank);
    const sure = [...ranked(RANK.sure), ...ranked(RANK.implementation)];
    const codes = sure.filter((leaf) => kindOf(leaf) === 'code').length;
    const waves = codes > WAVE.code ? Math.ceil(codes / 2 / WAVE.code) : Infinity;
    const places = { code: waves * WAVE.code, account: waves * WAVE.code, slot: waves * WAVE.slot };
    const needed = new Set(sure.filter((leaf) => places[kindOf(leaf)]-- > 0));
    const later = sure.filter((leaf) => !needed.has(leaf));
    return { missing: [...needed, ...later, ...ranked(RANK.guess), ...ranked(RANK.spare)], needed: needed.size };
  }
}

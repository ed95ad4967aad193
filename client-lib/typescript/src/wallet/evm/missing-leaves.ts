import { CODE_OF, type Leaf } from './leaves.js';

/** Capacity of one wave (a fixed-size batch of PIR lookups) that fetches contract code. */
const WAVE = { codes: 8, slots: 32 };
const ADDRESS_LENGTH = 42;

/**
 * Fetch priority of missing state, by how surely the call needs it, lowest first. A proxy's implementation leads to no
 * further code, so it can be fetched late.
 */
export const RANK = { spare: 0, guess: 1, implementation: 2, sure: 3 } as const;

export type Rank = (typeof RANK)[keyof typeof RANK];

export interface Wanted {
  readonly missing: readonly Leaf[];
  /** Number of missing entries, from the first, that must be fetched before the call is executed again. */
  readonly needed: number;
}

/**
 * The accounts, slots and code that a speculative execution found missing, in order of access. The first is certainly
 * needed, since no guess preceded it. Must not be logged.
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
   * Returns the missing state by priority, and how much of it to await. Normally that is all that is almost surely
   * needed, to avoid re-executing after each wave of PIR lookups. But code is slow to fetch and leads to more reads: if
   * it needs several waves, the call is re-executed after half of them, to discover those reads while the rest arrives.
   */
  wanted(): Wanted {
    const ranked = (rank: Rank): Leaf[] => [...this.ranks.keys()].filter((leaf) => this.ranks.get(leaf) === rank);
    const sure = [...ranked(RANK.sure), ...ranked(RANK.implementation)];
    const codes = sure.filter((leaf) => kindOf(leaf) === 'code').length;
    const waves = codes > WAVE.codes ? Math.ceil(codes / 2 / WAVE.codes) : Infinity;
    const places = { code: waves * WAVE.codes, account: waves * WAVE.codes, slot: waves * WAVE.slots };
    const needed = new Set(sure.filter((leaf) => places[kindOf(leaf)]-- > 0));
    const later = sure.filter((leaf) => !needed.has(leaf));
    return { missing: [...needed, ...later, ...ranked(RANK.guess), ...ranked(RANK.spare)], needed: needed.size };
  }
}

function kindOf(leaf: Leaf): 'account' | 'slot' | 'code' {
  return leaf.startsWith(CODE_OF) ? 'code' : leaf.length === ADDRESS_LENGTH ? 'account' : 'slot';
}

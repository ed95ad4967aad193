import { CODE_OF, type Leaf } from './leaves.js';

/** Number of contract bytecodes and storage slots that fit into one large batch of PIR lookups (a "wave"). */
const WAVE = { codes: 8, slots: 32 };
const ADDRESS_LENGTH = 42;

/**
 * Fetch priority of state that a speculative execution found missing: the more surely the call needs it, the higher. A
 * proxy's implementation ranks below `sure`, since running it rarely uncovers more code to fetch.
 */
export const RANK = { spare: 0, guess: 1, implementation: 2, sure: 3 } as const;

export type Rank = (typeof RANK)[keyof typeof RANK];

export interface Wanted {
  readonly missing: readonly Leaf[];
  /** Number of leading entries of `missing` that must be fetched before the call is executed again. */
  readonly needed: number;
}

/**
 * The accounts, slots and code that a speculative execution found missing, in order of access. The first is certainly
 * needed, since execution up to it used only real state. Must not be logged.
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
   * Returns the state to fetch, by priority, and how many entries to await before re-executing the call. Normally these
   * are all that the call almost surely needs, which saves re-executions. But if the missing code takes several batches
   * ("waves") of PIR lookups, only half are awaited: running that code uncovers more reads while the rest arrives.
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

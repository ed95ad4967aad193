import { CODE_OF, type Leaf } from './leaves.js';

/** What a wave with code has places for. */
const WAVE = { codes: 8, slots: 32 };
const ADDRESS_LENGTH = 42;

/** How much speaks for a lack, least first. An implementation's code leads to no further code, so it can come late. */
export const RANK = { spare: 0, guess: 1, implementation: 2, sure: 3 } as const;

export type Rank = (typeof RANK)[keyof typeof RANK];

export interface Wanted {
  readonly lacks: readonly Leaf[];
  /** The call runs again when so many of the first are known. */
  readonly needed: number;
}

/** What an attempt has read without a proof, in the order in which it came to it. The first is no guess. Secret. */
export class Lacks {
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
   * All that is nearly sure is needed, so that the call runs once more and not after each wave. But code comes slowly, and
   * leads to slots and to more code: the call runs again when half of it is there, to find those while the rest arrives.
   */
  wanted(): Wanted {
    const ranked = (rank: Rank): Leaf[] => [...this.ranks.keys()].filter((leaf) => this.ranks.get(leaf) === rank);
    const sure = [...ranked(RANK.sure), ...ranked(RANK.implementation)];
    const codes = sure.filter((leaf) => kindOf(leaf) === 'code').length;
    const waves = codes > WAVE.codes ? Math.ceil(codes / 2 / WAVE.codes) : Infinity;
    const places = { code: waves * WAVE.codes, account: waves * WAVE.codes, slot: waves * WAVE.slots };
    const needed = new Set(sure.filter((leaf) => places[kindOf(leaf)]-- > 0));
    const later = sure.filter((leaf) => !needed.has(leaf));
    return { lacks: [...needed, ...later, ...ranked(RANK.guess), ...ranked(RANK.spare)], needed: needed.size };
  }
}

function kindOf(leaf: Leaf): 'account' | 'slot' | 'code' {
  return leaf.startsWith(CODE_OF) ? 'code' : leaf.length === ADDRESS_LENGTH ? 'account' : 'slot';
}

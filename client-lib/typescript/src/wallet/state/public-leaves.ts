import type { Hex } from '../../hex.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import type { Value } from './value.js';

/**
 * The state preloaded for one public contract. Holds the contract's account and every account and slot that sample
 * calls (the warm-up) read, such as a proxy's implementation slot.
 */
export interface WarmUp {
  readonly contract: Hex;
  readonly values: ReadonlyMap<Leaf, Value>;
  /**
   * Whether a preloaded slot or code hash has changed, as in a proxy upgrade. The contract may now read other state, so
   * it must be preloaded again.
   */
  readonly isOutdated: boolean;
}

type Change = (leaf: Leaf, before: Value) => Value;

/**
 * The part of a value that can change which state a contract reads next: a slot's content, or an account's code hash.
 */
const controlValueOf = (value: Value): Hex => (typeof value === 'string' ? value : value.codeHash);

/** Applies `change` to each preloaded account and slot of one contract. Returns the same instance if none changes. */
function changed(warmUp: WarmUp, change: Change): WarmUp {
  let values: Map<Leaf, Value> | undefined;
  let { isOutdated } = warmUp;
  for (const [leaf, before] of warmUp.values) {
    const after = change(leaf, before);
    if (after !== before) {
      (values ??= new Map(warmUp.values)).set(leaf, after);
      isOutdated ||= controlValueOf(after) !== controlValueOf(before);
    }
  }
  return values === undefined ? warmUp : { contract: warmUp.contract, values, isOutdated };
}

/**
 * The leaves preloaded without PIR for public contracts, at one block. Immutable; unchanged entries are shared between
 * blocks.
 */
export class PublicLeaves {
  constructor(
    private readonly warmUps: readonly WarmUp[],
    private readonly indexes: ReadonlyMap<Hex, number> = new Map(warmUps.map(({ contract }, i) => [contract, i])),
  ) {}

  /** The contracts that must be preloaded again, because a slot or code that they depend on has changed. */
  get outdated(): Hex[] {
    return this.warmUps.filter(({ isOutdated }) => isOutdated).map(({ contract }) => contract);
  }

  /**
   * The contracts whose storage root is unknown, because their storage was updated from a block access list (EIP-7928),
   * which has no roots.
   */
  get withoutRoot(): Hex[] {
    return this.warmUps
      .filter(({ contract, values }) => (values.get(contract) as AccountLeaf).storageHash === UNKNOWN_ROOT)
      .map(({ contract }) => contract);
  }

  warmUpOf(contract: Hex): WarmUp | undefined {
    const index = this.indexes.get(contract);
    return index === undefined ? undefined : this.warmUps[index];
  }

  /** Returns the accounts and slots of all preloaded contracts in one map. */
  all(): Map<Leaf, Value> {
    return new Map(this.warmUps.flatMap(({ values }) => [...values]));
  }

  /** Returns a copy with `change` applied to the value of each account and slot. */
  with(change: Change): PublicLeaves {
    return new PublicLeaves(
      this.warmUps.map((one) => changed(one, change)),
      this.indexes,
    );
  }

  /** Returns a copy in which `newer` replaces the preloaded state of the same contracts. */
  replacing(newer: readonly WarmUp[]): PublicLeaves {
    const all = [...this.warmUps];
    newer.forEach((one) => (all[this.indexes.get(one.contract)!] = one));
    return new PublicLeaves(all, this.indexes);
  }
}

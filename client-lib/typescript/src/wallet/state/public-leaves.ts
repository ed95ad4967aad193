import type { Hex } from '../../hex.js';
import type { AccountLeaf, Leaf } from '../evm/leaves.js';
import { UNKNOWN_ROOT } from './block-writes.js';
import type { Value } from './state-cache.js';

/** The accounts and slots that one contract's warm-up has read, its own account among them. */
export interface WarmUp {
  readonly contract: Hex;
  readonly values: ReadonlyMap<Leaf, Value>;
  /** Whether one of its slots or codes has changed since it ran, so that it may read others now. */
  readonly isOutdated: boolean;
}

type Change = (leaf: Leaf, before: Value) => Value;

/** What of a value decides which other leaves a warm-up reads. */
const wayOf = (value: Value): Hex => (typeof value === 'string' ? value : value.codeHash);

/** Returns the same warm-up if nothing changes. */
function changed(warmUp: WarmUp, change: Change): WarmUp {
  let values: Map<Leaf, Value> | undefined;
  let { isOutdated } = warmUp;
  for (const [leaf, before] of warmUp.values) {
    const after = change(leaf, before);
    if (after !== before) {
      (values ??= new Map(warmUp.values)).set(leaf, after);
      isOutdated ||= wayOf(after) !== wayOf(before);
    }
  }
  return values === undefined ? warmUp : { contract: warmUp.contract, values, isOutdated };
}

/** What the warm-ups of all public contracts have read, at one block. Blocks share what they have not changed. */
export class PublicLeaves {
  constructor(
    private readonly warmUps: readonly WarmUp[],
    private readonly places: ReadonlyMap<Hex, number> = new Map(warmUps.map(({ contract }, i) => [contract, i])),
  ) {}

  /** The contracts whose warm-up must run again. */
  get outdated(): Hex[] {
    return this.warmUps.filter(({ isOutdated }) => isOutdated).map(({ contract }) => contract);
  }

  /** The contracts whose storage an access list has changed. */
  get withoutRoot(): Hex[] {
    return this.warmUps
      .filter(({ contract, values }) => (values.get(contract) as AccountLeaf).storageHash === UNKNOWN_ROOT)
      .map(({ contract }) => contract);
  }

  warmUpOf(contract: Hex): WarmUp | undefined {
    const place = this.places.get(contract);
    return place === undefined ? undefined : this.warmUps[place];
  }

  /** Returns the accounts and slots of all warm-ups. */
  all(): Map<Leaf, Value> {
    return new Map(this.warmUps.flatMap(({ values }) => [...values]));
  }

  /** Returns the same leaves with what a function makes of each value. */
  with(change: Change): PublicLeaves {
    return new PublicLeaves(
      this.warmUps.map((one) => changed(one, change)),
      this.places,
    );
  }

  /** Returns these in place of the same contracts' warm-ups. */
  replacing(newer: readonly WarmUp[]): PublicLeaves {
    const all = [...this.warmUps];
    newer.forEach((one) => (all[this.places.get(one.contract)!] = one));
    return new PublicLeaves(all, this.places);
  }
}

import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { accountOf, isCode } from './leaf.js';
import type { ScheduledCall } from './scheduled-call.js';
import type { Proof, StateCache, Value } from './state-cache.js';

/**
 * Where a failure arose. Its reason cannot tell that, since a party chooses the reason of a refusal.
 * - `leaf`: a leaf could not be proved under right seals, so the failure depends on what was read.
 * - `wave`: a wave was refused, damaged or late, whatever was in it.
 */
export type Origin = 'leaf' | 'wave';

export interface Failure {
  readonly origin: Origin;
  readonly error: Error;
}

/** What a request still lacks of the state, and what it has found. Secret. */
export class PendingRead {
  readonly openedAt: number;
  /** The block that it reads. That of its call changes first when a burst moves, so that no value of the new one gets here. */
  block: Block;
  needs: readonly Leaf[] = [];
  guesses: readonly Leaf[] = [];
  withProofs = false;
  found = new Map<Leaf, Value | Proof>();
  waitingSince = 0;
  failure: Failure | undefined;
  isAbandoned = false;
  wake = (): void => {};

  constructor(readonly call: ScheduledCall) {
    this.block = call.block;
    this.openedAt = call.since;
  }

  get waits(): boolean {
    return this.needs.length > 0 && this.failure === undefined;
  }

  /** Fails it as soon as it needs a lookup. The first failure counts. */
  fail(origin: Origin, error: Error | undefined): void {
    if (this.failure === undefined && error !== undefined) {
      this.failure = { origin, error };
    }
  }

  /** Takes what is known of its needs. Its wait begins anew with each leaf that it gets. */
  takeFrom(cache: StateCache, now: number): void {
    const lacking: Leaf[] = [];
    for (const leaf of this.needs) {
      const value = this.withProofs ? cache.proof(this.block, leaf) : cache.find(this.block, leaf);
      if (value !== undefined) {
        this.found.set(leaf, value);
      } else {
        lacking.push(leaf);
        this.fail('leaf', cache.failure(this.block, leaf));
      }
    }
    this.waitingSince = lacking.length < this.needs.length ? now : this.waitingSince;
    this.needs = lacking;
  }

  /** Returns whether it lacks the code of an account that is known, which only a wave with code can bring. */
  needsCode(cache: StateCache): boolean {
    return this.needs.some((leaf) => isCode(leaf) && cache.find(this.block, accountOf(leaf)) !== undefined);
  }
}

import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { accountOf, isCode } from './leaf.js';
import type { ScheduledCall } from './scheduled-call.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';

/**
 * Where a failure arose. The error code cannot tell, since an untrusted server chooses it.
 *
 * `leaf`: one value's proof failed although all row checksums were correct, so the failure depends on what was read.
 *
 * `wave`: a whole batch of PIR lookups was refused, corrupt or late, regardless of what it asked for.
 */
export type Origin = 'leaf' | 'wave';

export interface Failure {
  readonly origin: Origin;
  readonly error: Error;
}

/**
 * The accounts, slots and code that one request is still waiting for, and the values found so far. Holds private data.
 */
export class PendingRead {
  readonly openedAt: number;
  /**
   * The block whose state is read. After a reorg, `call.block` changes first and this field only when the request
   * restarts, so values of two blocks never mix.
   */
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

  get isWaiting(): boolean {
    return this.needs.length > 0 && this.failure === undefined;
  }

  /** Records an error that the request throws as soon as it needs a PIR lookup. Only the first error is kept. */
  fail(origin: Origin, error: Error | undefined): void {
    if (this.failure === undefined && error !== undefined) {
      this.failure = { origin, error };
    }
  }

  /** Resolves as many needed values as possible from the cache. Any progress resets the request's timeout. */
  resolveFrom(cache: StateCache, now: number): void {
    const missing: Leaf[] = [];
    for (const leaf of this.needs) {
      const value = this.withProofs ? cache.proof(this.block, leaf) : cache.find(this.block, leaf);
      if (value !== undefined) {
        this.found.set(leaf, value);
      } else {
        missing.push(leaf);
        this.fail('leaf', cache.failure(this.block, leaf));
      }
    }
    this.waitingSince = missing.length < this.needs.length ? now : this.waitingSince;
    this.needs = missing;
  }

  /**
   * Returns whether the request is waiting for the bytecode of a cached account. Only some batches of lookups can fetch
   * code.
   */
  needsCode(cache: StateCache): boolean {
    return this.needs.some((leaf) => isCode(leaf) && cache.find(this.block, accountOf(leaf)) !== undefined);
  }
}

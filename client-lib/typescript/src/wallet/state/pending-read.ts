import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { accountOf, isCode } from './leaf.js';
import type { ScheduledCall } from './scheduled-call.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';

/**
 * What a failure concerns. Tracked apart from the error code, which an untrusted server can choose.
 *
 * `leaf`: the proof of one account, slot or bytecode failed although the PIR answers passed their checksums. A visible
 * reaction would reveal that the wallet reads that item.
 *
 * `wave`: a whole batch of PIR lookups was refused, corrupt or late, regardless of what it asked for.
 */
export type Origin = 'leaf' | 'wave';

export interface Failure {
  readonly origin: Origin;
  readonly error: Error;
}

/**
 * The accounts, slots and code that one RPC request is still waiting for, and those already fetched. Holds private
 * data.
 */
export class PendingRead {
  readonly openedAt: number;
  /**
   * The block whose state is read. After a reorg, `call.block` changes first and this field only when the RPC request
   * restarts, so one execution never mixes the state of two blocks.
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

  /** Records an error that the RPC request throws as soon as it needs uncached state. Only the first error is kept. */
  fail(origin: Origin, error: Error | undefined): void {
    if (this.failure === undefined && error !== undefined) {
      this.failure = { origin, error };
    }
  }

  /**
   * Moves the accounts, slots and code that are now cached from `needs` to `found`. Any progress resets the RPC
   * request's timeout.
   */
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
   * Returns whether the RPC request is waiting for bytecode whose account, and thus code hash, is already cached. If
   * so, it needs a PIR batch with room for bytecode, which not all batches have.
   */
  needsCode(cache: StateCache): boolean {
    return this.needs.some((leaf) => isCode(leaf) && cache.find(this.block, accountOf(leaf)) !== undefined);
  }
}

import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { WAVE } from '../evm/misses.js';
import { MAX_NARROW_LACK } from '../schedule/demand.js';
import type { ScheduledCall } from '../schedule/scheduled-call.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';

/**
 * How many of a request's missing leaves may bear on when and how it is served. If all did, a request for thousands
 * would tell its caller after one wave whether any of them is cached.
 */
export const MAX_COUNTED_MISSES = WAVE.slot;

/**
 * The scope of a failure. The scope is not inferred from the error code, because an untrusted party can choose that
 * code.
 *
 * `leaf`: the proof of one account, slot or bytecode failed although the answers passed their checksums. Any change in
 * traffic, such as a retry, would tell a malicious party that the wallet reads that item.
 *
 * `wave`: a whole wave was refused, corrupt or late, regardless of what the wave asked for.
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
   * The block whose state the RPC request reads. A reorg may change the scheduler's copy, `call.block`, mid-execution.
   * This field changes only when the request restarts, so one execution never mixes the state of two blocks.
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
   * Moves the accounts, slots and code that are now cached from `needs` to `found`. Progress among the first of
   * them resets the RPC request's timeout.
   */
  resolveFrom(cache: StateCache, now: number): void {
    const missing: Leaf[] = [];
    for (const leaf of this.needs) {
      const value = this.withProofs ? cache.proof(this.block, leaf) : cache.find(this.block, leaf);
      if (value !== undefined) {
        this.found.set(leaf, value);
        this.waitingSince = missing.length < MAX_COUNTED_MISSES ? now : this.waitingSince;
      } else {
        missing.push(leaf);
        this.fail('leaf', cache.failure(this.block, leaf));
      }
    }
    this.needs = missing;
  }

  /** Counts the slots among the needs and guesses that are not cached, up to the number that makes waves wide. */
  lack(cache: StateCache): number {
    const lacking = new Set<Leaf>();
    for (const [i, leaf] of [...this.needs, ...this.guesses].entries()) {
      const isLacking = slotOf(leaf) && (i < this.needs.length || cache.find(this.block, leaf) === undefined);
      if (isLacking && lacking.add(leaf).size > MAX_NARROW_LACK) {
        break;
      }
    }
    return lacking.size;
  }

  /**
   * Returns whether the RPC request is waiting for bytecode whose code hash is already known. Such a request needs a
   * wave with code.
   */
  needsCode(cache: StateCache): boolean {
    const counted = this.needs.filter(isCode).slice(0, MAX_COUNTED_MISSES);
    return counted.some((leaf) => cache.find(this.block, accountOf(leaf)) !== undefined);
  }
}

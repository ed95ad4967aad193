import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import { MAX_NARROW_LACK } from '../schedule/demand.js';
import type { ScheduledCall } from '../schedule/scheduled-call.js';
import type { CacheView } from './cache-view.js';
import { accountOf, isCode, slotOf } from './leaf.js';
import type { Proof, StateCache } from './state-cache.js';
import type { Value } from './value.js';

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
  /** When the RPC request last asked for state. */
  askedAt = 0;
  waitingSince = 0;
  /** How many waves have been filled since `waitingSince`. */
  wavesWithoutProgress = 0;
  failure: Failure | undefined;
  isAbandoned = false;
  wake = (): void => {};

  constructor(
    readonly call: ScheduledCall,
    readonly view: CacheView,
  ) {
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

  /** Moves the leaves that the RPC request may see in the cache from `needs` to `found`. Progress resets its timeout. */
  resolveFrom(cache: StateCache, now: number): void {
    // A request that fails at once must not close the gate. The next refresh's wave would tell the party that has spoilt
    // a proof that the wallet reads that leaf.
    for (const leaf of this.needs.filter((one) => cache.failure(this.block, one))) {
      this.view.add(this.block, leaf);
      if (this.view.look(this.block, leaf, this.withProofs) === undefined) {
        return this.fail('leaf', cache.failure(this.block, leaf));
      }
    }
    const missing: Leaf[] = [];
    for (const leaf of this.needs) {
      const value = this.view.look(this.block, leaf, this.withProofs);
      if (value !== undefined) {
        this.found.set(leaf, value);
        this.noteProgress(now);
      } else {
        missing.push(leaf);
      }
    }
    this.needs = missing;
  }

  noteProgress(now: number): void {
    this.waitingSince = now;
    this.wavesWithoutProgress = 0;
  }

  /** Counts the slots among the needs and guesses that the RPC request lacks, up to the number that makes waves wide. */
  lack(): number {
    const lacking = new Set<Leaf>();
    for (const [i, leaf] of [...this.needs, ...this.guesses].entries()) {
      const isLacking = slotOf(leaf) && (i < this.needs.length || this.view.find(this.block, leaf) === undefined);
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
  needsCode(): boolean {
    return this.needs.some((leaf) => isCode(leaf) && this.view.find(this.block, accountOf(leaf)) !== undefined);
  }
}

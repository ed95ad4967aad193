import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import type { CallSize } from './call-size.js';
import { type Failure, PendingRead } from './pending-read.js';
import { type RequiredBurst, ScheduledCall } from './scheduled-call.js';
import type { StateCache } from './state-cache.js';

/** Maximum number of open requests: enough for a few JSON-RPC batches of 1,000. */
export const MAX_CALLS = 4096;
export const MAX_SILENCE = 60_000;
export const MAX_WAIT = 600_000;
export const TIMEOUT_MESSAGE = 'The parties have not answered in time.';

/**
 * Returns whether an error means that the PIR servers no longer serve the block, as after a reorg. Requests for
 * "latest" are then retried.
 */
export function isBlockUnavailable(error: unknown): boolean {
  return /^(EPOCH_REPLACED|EPOCH_OUTSIDE_WINDOW|PARTIES_DISAGREE)$/.test(asFailure(error).reason);
}

export function tooManyReads(): Error {
  return failed('Too many reads wait already.');
}

function closed(): Error {
  return new MorphogenError('UNAVAILABLE', 'The provider is closed.');
}

/**
 * Holds the requests that are waiting for state, and wakes them when it arrives. A subclass decides when to send waves
 * (batches of PIR lookups). Holds private data.
 */
export abstract class WaveStream {
  /** The maximum number of attempts for a request for "latest", which restarts when its block is replaced. */
  abstract readonly maxAttempts: number;
  /** The open requests, oldest first. */
  protected readonly reads = new Map<ScheduledCall, PendingRead>();
  protected isClosed = false;
  protected cancelTimer = (): void => {};

  constructor(
    protected readonly cache: StateCache,
    protected readonly clock: Clock,
  ) {}

  /** Whether PIR lookups are in progress: a burst is running, or a batch of cover traffic is in flight. */
  abstract get isRunning(): boolean;

  /** Fetches the public data, such as state diffs, that must be cached before a request starts at a block. */
  abstract prepare(block: Block): Promise<void>;

  /** Returns the error with which a waiting request must now fail, such as a timeout, if there is one. */
  protected abstract failureOf(read: PendingRead, now: number): Error | undefined;

  /** Tells the scheduler whether a request is still waiting for a PIR lookup. */
  protected abstract update(read: PendingRead, now: number): void;

  /** Called before a call is registered. May throw to reject it. */
  protected onAdded(_call: ScheduledCall): void {}

  protected onRemoved(_call: ScheduledCall): void {}

  /** Called when a request is opened or starts waiting for state. */
  protected onChanged(): void {}

  open(block: Block, followsLatest: boolean, requiredBurst: RequiredBurst, size: CallSize): PendingRead {
    if (this.reads.size >= MAX_CALLS) {
      throw tooManyReads();
    }
    if (this.isClosed && requiredBurst !== 'none') {
      throw closed();
    }
    const read = new PendingRead(new ScheduledCall(block, followsLatest, requiredBurst, size, this.clock.now()));
    this.onAdded(read.call);
    this.reads.set(read.call, read);
    this.onChanged();
    return read;
  }

  /** Restarts a request at another block, clearing its failure and its speculative reads. */
  restart(read: PendingRead, block: Block): void {
    read.block = block;
    read.call.block = block;
    read.guesses = [];
    read.failure = undefined;
  }

  close(read: PendingRead): void {
    this.reads.delete(read.call);
    this.onRemoved(read.call);
  }

  /**
   * Cancels a request whose client has disconnected. Lookups already scheduled are still sent as padding, so the
   * servers do not see the cancellation.
   */
  abandon(read: PendingRead): void {
    read.isAbandoned = true;
    this.close(read);
    read.wake();
  }

  /**
   * Waits until `read.found` holds all values in `needs`, plus those `guesses` (speculative reads) that are cached by
   * then. Returns the failure, if any.
   */
  async await(
    read: PendingRead,
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<Failure | undefined> {
    if (!read.isAbandoned) {
      await new Promise<void>((wake) => {
        Object.assign(read, { needs, guesses, withProofs, found: new Map(), waitingSince: this.clock.now(), wake });
        this.serve(read);
        this.onChanged();
      });
    }
    if (read.isAbandoned) {
      throw failed('The client has left.');
    }
    if (read.needs.length > 0) {
      read.needs = [];
      return read.failure;
    }
    for (const leaf of guesses) {
      const value = this.cache.find(read.block, leaf);
      if (value !== undefined) {
        read.found.set(leaf, value);
      }
    }
    return undefined;
  }

  stop(): void {
    this.isClosed = true;
    this.cancelTimer();
    this.serveAll();
  }

  /** Gives all waiting requests the cached values that they need, and fails those that have timed out. */
  serveAll(): void {
    [...this.reads.values()].filter(({ call }) => call.isWaiting).forEach((read) => this.serve(read));
  }

  /** Gives a request the cached values that it needs, and wakes it if it is complete or has failed. */
  private serve(read: PendingRead): void {
    const now = this.clock.now();
    read.resolveFrom(this.cache, now);
    if (read.isWaiting) {
      read.fail('wave', this.isClosed ? closed() : this.failureOf(read, now));
    }
    this.update(read, now);
    if (!read.isWaiting) {
      read.wake();
    }
  }
}

import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import type { CallSize } from './call-size.js';
import { type Failure, PendingRead } from './pending-read.js';
import { type Owed, ScheduledCall } from './scheduled-call.js';
import type { StateCache } from './state-cache.js';

/** Some batches of 1,000. */
export const MAX_CALLS = 4096;
export const MAX_SILENCE = 60_000;
export const MAX_WAIT = 600_000;
export const NOT_IN_TIME = 'The parties have not answered in time.';

/** Returns whether a failure says that the parties have left a block. Requests for the latest one begin anew then. */
export function hasLeftBlock(error: unknown): boolean {
  return /^(EPOCH_REPLACED|EPOCH_OUTSIDE_WINDOW|PARTIES_DISAGREE)$/.test(asFailure(error).reason);
}

export function tooMany(): Error {
  return failed('Too many reads wait already.');
}

function closed(): Error {
  return new MorphogenError('UNAVAILABLE', 'The provider is closed.');
}

/** Holds the requests that wait for leaves, and wakes them. A subclass decides when waves leave. Secret. */
export abstract class WaveStream {
  /** At how many blocks a request for the latest one may begin. */
  abstract readonly maxAttempts: number;
  /** Oldest first. */
  protected readonly reads = new Map<ScheduledCall, PendingRead>();
  protected isClosed = false;
  protected cancelTimer = (): void => {};

  constructor(
    protected readonly cache: StateCache,
    protected readonly clock: Clock,
  ) {}

  /** Whether a burst runs, or a wave of cover traffic is on its way. */
  abstract get isRunning(): boolean;

  /** Fetches what must be at hand before a request begins at a block. */
  abstract prepare(block: Block): Promise<void>;

  /** Returns why a request may not wait any longer, if that is so. */
  protected abstract obstacle(read: PendingRead, now: number): Error | undefined;

  /** Notes whether a request still waits. */
  protected abstract update(read: PendingRead, now: number): void;

  /** Hears of a new call, and may refuse it. */
  protected added(_call: ScheduledCall): void {}

  protected removed(_call: ScheduledCall): void {}

  /** Hears that a request has come, or has begun to wait. */
  protected changed(): void {}

  open(block: Block, namesLatest: boolean, owed: Owed, size: CallSize): PendingRead {
    if (this.reads.size >= MAX_CALLS) {
      throw tooMany();
    }
    if (this.isClosed && owed !== 'nothing') {
      throw closed();
    }
    const read = new PendingRead(new ScheduledCall(block, namesLatest, owed, size, this.clock.now()));
    this.added(read.call);
    this.reads.set(read.call, read);
    this.changed();
    return read;
  }

  /** Lets a request begin anew at another block. */
  restart(read: PendingRead, block: Block): void {
    read.block = block;
    read.call.block = block;
    read.guesses = [];
    read.failure = undefined;
  }

  close(read: PendingRead): void {
    this.reads.delete(read.call);
    this.removed(read.call);
  }

  /** Takes a request's places away, because its client has left. Its burst keeps the length that it has reached. */
  abandon(read: PendingRead): void {
    read.isAbandoned = true;
    this.close(read);
    read.wake();
  }

  /** Waits until the needed leaves are found, with those guesses that are known by then; else returns why not. */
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
        this.changed();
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

  /** Gives the waiting requests what is known, and fails those that have waited too long. */
  serveAll(): void {
    [...this.reads.values()].filter(({ call }) => call.waits).forEach((read) => this.serve(read));
  }

  /** Gives a request what is known of its needs, and wakes it unless it still waits. */
  private serve(read: PendingRead): void {
    const now = this.clock.now();
    read.takeFrom(this.cache, now);
    if (read.waits) {
      read.fail('wave', this.isClosed ? closed() : this.obstacle(read, now));
    }
    this.update(read, now);
    if (!read.waits) {
      read.wake();
    }
  }
}

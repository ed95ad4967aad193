import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import { failed } from '../rpc/rpc-error.js';
import type { CallSize } from '../schedule/call-size.js';
import { type RequiredBurst, ScheduledCall } from '../schedule/scheduled-call.js';
import type { CacheView } from './cache-view.js';
import { isCode } from './leaf.js';
import { type Failure, PendingRead } from './pending-read.js';
import type { StateCache } from './state-cache.js';

/** Maximum number of open RPC requests: enough for a few JSON-RPC batches of 1,000. */
const MAX_CALLS = 4096;
export const MAX_SILENCE = 60_000;
export const MAX_WAIT = 600_000;
export const TIMEOUT_MESSAGE = 'The parties did not answer in time.';

/**
 * Returns whether an error means that the parties no longer serve the block, as after a reorg. RPC requests for
 * "latest" are then retried.
 */
export function isBlockUnavailable(error: unknown): boolean {
  return /^(EPOCH_REPLACED|EPOCH_OUTSIDE_WINDOW|PARTIES_DISAGREE)$/.test(asFailure(error).reason);
}

function closed(): Error {
  return new MorphogenError('UNAVAILABLE', 'The provider is closed.');
}

/**
 * Holds the RPC requests that are waiting for state, and wakes each request when its state arrives. A subclass decides
 * when to send waves. Holds private data.
 */
export abstract class WaveStream {
  /** How many times an RPC request for "latest" may run. The request restarts when waves move to a newer block. */
  abstract readonly maxAttempts: number;
  /** The open RPC requests, oldest first. */
  protected readonly reads = new Map<ScheduledCall, PendingRead>();
  protected isClosed = false;
  protected cancelTimer = (): void => {};

  constructor(
    protected readonly cache: StateCache,
    protected readonly clock: Clock,
  ) {}

  /** Whether waves are under way. Stays true between the waves of a burst. */
  abstract get isRunning(): boolean;

  /** Fetches the public data, such as state diffs, that must be cached before an RPC request starts at a block. */
  abstract prepare(block: Block): Promise<void>;

  /** Returns the error, such as a timeout, with which an RPC request must now stop waiting for state, if any. */
  protected abstract failureOf(read: PendingRead, now: number): Error | undefined;

  /** Tells the scheduler whether an RPC request is still waiting for a lookup. */
  protected abstract update(read: PendingRead, now: number): void;

  /** Called before an RPC call is registered for lookups. May throw to reject the call. */
  protected onAdded(_call: ScheduledCall): void {}

  protected onRemoved(_call: ScheduledCall): void {}

  /** Called when an RPC request is opened or starts waiting for state. */
  protected onChanged(): void {}

  open(
    block: Block,
    followsLatest: boolean,
    requiredBurst: RequiredBurst,
    size: CallSize,
    isFirstRun: boolean,
    view: CacheView,
  ): PendingRead {
    if (this.reads.size >= MAX_CALLS) {
      throw failed('Too many reads are queued: a caller floods the wallet. Close the page that sends them.');
    }
    if (this.isClosed && requiredBurst !== 'none') {
      throw closed();
    }
    const read = new PendingRead(new ScheduledCall(block, followsLatest, requiredBurst, size, this.clock.now()), view);
    read.call.isFirstRun = isFirstRun;
    this.onAdded(read.call);
    this.reads.set(read.call, read);
    this.onChanged();
    return read;
  }

  /** Restarts an RPC request at another block, clearing its failure and its list of state to prefetch. */
  restart(read: PendingRead, block: Block): void {
    read.block = block;
    read.call.block = block;
    read.guesses = [];
    read.view.forgetValues();
    read.failure = undefined;
  }

  close(read: PendingRead): void {
    this.reads.delete(read.call);
    this.onRemoved(read.call);
  }

  /**
   * Cancels an RPC request whose client has disconnected. Waves already scheduled are still sent, with dummy lookups,
   * so the parties do not see the cancellation.
   */
  abandon(read: PendingRead): void {
    read.isAbandoned = true;
    this.close(read);
    read.wake();
  }

  /**
   * Waits until `read.found` holds all accounts, slots and code in `needs`. Returns the failure, if any.
   *
   * @param guesses state to prefetch. Those that are the request's own also go into `read.found`
   */
  async await(
    read: PendingRead,
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<Failure | undefined> {
    let hasWaited = false;
    if (!read.isAbandoned) {
      await new Promise<void>((wake) => {
        Object.assign(read, { needs, guesses, withProofs, found: new Map(), askedAt: this.clock.now(), wake });
        read.noteProgress(read.askedAt);
        this.serve(read);
        hasWaited = read.isWaiting;
        this.onChanged();
      });
    }
    if (read.isAbandoned) {
      throw failed('The caller disconnected.');
    }
    if (read.needs.length > 0) {
      read.needs = [];
      return read.failure;
    }
    for (const leaf of guesses) {
      // The EVM has the code of public contracts, and seldom lacks other code that no wave has brought.
      const value = isCode(leaf) && !hasWaited ? undefined : read.view.find(read.block, leaf);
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

  /** Gives every RPC request the cached state that it is waiting for, and fails those that have timed out. */
  serveAll(): void {
    // The newest looks first, so that a refresh need not wait for a long first read, whose next miss closes the gate.
    const waiting = [...this.reads.values()].filter(({ call }) => call.isWaiting).reverse();
    waiting.sort((one, other) => other.askedAt - one.askedAt).forEach((read) => this.serve(read));
  }

  /** Passes cached state to a waiting RPC request. Wakes the request once nothing is missing, or on failure. */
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

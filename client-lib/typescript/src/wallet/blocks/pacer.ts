import type { Clock } from '../clock.js';
import { MAX_WAIT_MILLIS, WaitingRequests } from './waiting-requests.js';

const MAX_CONCURRENT = 8;
/** After this many consecutive rate-limit errors (a minute or more of backoff), all queued calls fail. */
const MAX_REFUSALS = 7;
const SECOND_MILLIS = 1000;
const MAX_OWN_PAUSE_MILLIS = 30_000;
const MAX_PAUSE_MILLIS = 120_000;
/** Interval between checks for timed-out JSON-RPC requests during a backoff from the upstream's rate limit. */
const MAX_SLEEP_MILLIS = 500;
/** Maximum gap between RPC calls after the first rate-limit error. Limits the slowdown from a one-off error. */
const MAX_FIRST_GAP_MILLIS = 100;
const MAX_GAP_MILLIS = 4000;
const MIN_SLOWING = 1.25;
const MAX_SLOWING = 4;
const GAP_HALF_LIFE_MILLIS = 60_000;

/**
 * Priorities of calls to the upstream, highest first. Calls for fee data or for blocks near the chain head are urgent.
 * Other blocks rank by age.
 */
export const RANK = { urgent: 0, recent: 1, old: 2 } as const;

/** One RPC call's entry in the queue. The call keeps its position when it is retried after a rate-limit error. */
export interface Turn {
  readonly rank: number;
  readonly sequence: number;
  readonly queuedAt: number;
  startedAt: number;
  pausesAtStart: number;
  refusals: number;
}

/**
 * An adaptive rate limiter and priority queue for calls to the upstream. After a rate-limit error all calls pause, then
 * resume somewhat below the rate that the upstream last accepted. Delays depend only on the upstream's responses and
 * the age of the requested blocks, so the upstream learns no user secret from the delays.
 */
export class Pacer {
  readonly requests: WaitingRequests;
  private queue: { readonly turn: Turn; readonly resolve: (mayGo: boolean) => void }[] = [];
  /** Start times of the RPC calls that the provider accepted in the last second, for estimating its rate limit. */
  private acceptedStarts: number[] = [];
  private running = 0;
  private turns = 0;
  private pauses = 0;
  private refusalsInARow = 0;
  private refusedAt = 0;
  private mustSlow = false;
  private gapMillis = 0;
  private gapSetAt = 0;
  private nextAt = -Infinity;
  private cancelSleep: (() => void) | undefined;
  private isClosed = false;

  constructor(private readonly clock: Clock) {
    this.requests = new WaitingRequests(clock);
  }

  newTurn(rank: number): Turn {
    return { rank, sequence: this.turns++, queuedAt: this.clock.now(), startedAt: 0, pausesAtStart: 0, refusals: 0 };
  }

  /**
   * Waits until the rate limiter lets a queued call start; false if the call was dropped. After true, the caller must
   * report the outcome with `onCompleted` or `onRateLimited`.
   */
  await(turn: Turn): Promise<boolean> {
    return new Promise((resolve) => {
      this.queue.push({ turn, resolve });
      this.queue.sort(({ turn: one }, { turn: other }) => one.rank - other.rank || one.sequence - other.sequence);
      this.advance();
    });
  }

  /** Records that a call has ended with anything but a rate-limit error, and frees its concurrency slot. */
  onCompleted({ startedAt, pausesAtStart }: Turn): void {
    this.running--;
    this.refusalsInARow = pausesAtStart === this.pauses ? 0 : this.refusalsInARow;
    this.acceptedStarts = [...this.acceptedStarts.filter((at) => at > startedAt - SECOND_MILLIS), startedAt];
    this.advance();
  }

  /**
   * Handles a rate-limit error: pauses all calls, honouring Retry-After, and waits until the rejected call may be
   * retried. Returns false if the call was dropped instead.
   */
  async onRateLimited(turn: Turn, retryAfterMillis: number): Promise<boolean> {
    this.running--;
    let pause = Math.min(retryAfterMillis, MAX_PAUSE_MILLIS);
    // If several concurrent RPC calls hit the rate limit, increase the backoff only for the first.
    if (turn.pausesAtStart === this.pauses) {
      this.pauses++;
      this.refusedAt = this.clock.now();
      this.mustSlow = this.refusalsInARow === 0;
      pause = Math.max(pause, Math.min(SECOND_MILLIS << this.refusalsInARow, MAX_OWN_PAUSE_MILLIS));
      this.refusalsInARow = Math.min(this.refusalsInARow + 1, MAX_REFUSALS);
    }
    this.nextAt = Math.max(this.nextAt, this.clock.now() + pause);
    if (++turn.refusals === MAX_REFUSALS || this.refusalsInARow === MAX_REFUSALS) {
      this.drop(() => true);
      return false;
    }
    return this.await(turn);
  }

  /** Fails all queued and future calls to the upstream. */
  close(): void {
    this.isClosed = true;
    this.cancelSleep?.();
    this.advance();
  }

  private advance(): void {
    this.drop(() => this.isClosed);
    while (this.queue.length > 0 && this.running < MAX_CONCURRENT) {
      const left = this.nextAt - this.clock.now();
      if (left > 0) {
        this.cancelSleep ??= this.clock.after(Math.min(left, MAX_SLEEP_MILLIS), () => this.wake());
        return;
      }
      const { turn, resolve } = this.queue.shift()!;
      this.start(turn);
      resolve(true);
    }
  }

  private wake(): void {
    this.cancelSleep = undefined;
    this.requests.expire();
    const isAbandoned = this.requests.shouldCancelBackgroundWork();
    this.drop(({ rank, queuedAt }) =>
      rank === RANK.urgent ? this.clock.now() - queuedAt >= MAX_WAIT_MILLIS : isAbandoned,
    );
    this.advance();
  }

  private start(turn: Turn): void {
    const now = this.clock.now();
    if (this.mustSlow) {
      // Estimate the provider's rate limit from the calls accepted in the second before the rate-limit error. Count
      // after the backoff, so that the responses to those calls have arrived.
      const count = this.acceptedStarts.filter((at) => at > this.refusedAt - SECOND_MILLIS).length;
      const measured = MIN_SLOWING * Math.max(SECOND_MILLIS / Math.max(1, count), this.gap());
      this.gapMillis = Math.min(measured, Math.max(MAX_SLOWING * this.gap(), MAX_FIRST_GAP_MILLIS), MAX_GAP_MILLIS);
      this.gapSetAt = now;
      this.mustSlow = false;
    }
    this.running++;
    turn.startedAt = now;
    turn.pausesAtStart = this.pauses;
    this.nextAt = now + Math.round(this.gap());
  }

  /**
   * Returns the minimum gap between RPC calls, in milliseconds. The gap shrinks over time, because the upstream's rate
   * limiting may be temporary, for example if another client caused the overload.
   */
  private gap(): number {
    return this.gapMillis / 2 ** ((this.clock.now() - this.gapSetAt) / GAP_HALF_LIFE_MILLIS);
  }

  private drop(shouldDrop: (turn: Turn) => boolean): void {
    const dropped = this.queue.filter(({ turn }) => shouldDrop(turn));
    this.queue = this.queue.filter((one) => !dropped.includes(one));
    dropped.forEach(({ resolve }) => resolve(false));
  }
}

import type { Block } from '../../read/account.js';
import { isSame } from '../head/head.js';
import { Burst } from './burst.js';
import { MAX_ORDINARY } from './call-size.js';
import { type Demand, demandOf } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';

/** Delay before the first PIR lookups, in milliseconds, so that calls which arrive close together are batched. */
const BATCH_WINDOW_MILLIS = 20;

/**
 * Limits of the two call queues. Portfolios (bulk reads) have their own, so that they never block ordinary calls. Their
 * bursts have fewer waves of lookups, since each wave is slow and "latest" is pinned until the burst ends.
 *
 * While calls execute speculatively, a burst's start is postponed by `headStartGap` times `roundPause`, up to
 * `maxHeadStartGaps` times.
 */
const KINDS = {
  ordinary: { maxLength: 64, headStartGap: 2, maxHeadStartGaps: 16 },
  portfolios: { maxLength: 32, headStartGap: 6, maxHeadStartGaps: 80 },
} as const;

export type TrackKind = keyof typeof KINDS;

export const TRACKS: readonly TrackKind[] = ['ordinary', 'portfolios'];

/**
 * The scheduler's instruction: a burst whose next wave of PIR lookups to send now, or the time until which to wait
 * unless a call or the other queue changes.
 */
export type Step = Burst | number;

/**
 * Whether to delay the first PIR lookups for this call. With its code cached, its first speculative execution finds all
 * its slots; a batch sent earlier would hold only dummies.
 */
const needsHeadStart = ({ isExecuting, requiredBurst, isInPortfolio }: ScheduledCall): boolean =>
  isExecuting && (requiredBurst === 'without code' || (isInPortfolio && requiredBurst === 'none'));

/**
 * A queue of RPC calls, served by one burst (sequence of padded batches of PIR lookups) at a time. Times are in
 * milliseconds.
 */
export class Track {
  burst: Burst | undefined;
  /** Calls not assigned to the running burst of PIR lookups, oldest first. */
  private queue = new Set<ScheduledCall>();
  private headStartGaps = 0;
  private headStartUntil = -Infinity;

  constructor(
    private readonly kind: TrackKind,
    private readonly roundPause: number,
  ) {}

  get size(): number {
    return this.queue.size + (this.burst?.calls.size ?? 0);
  }

  /** Enqueues a call, or reschedules one that has changed its block or started waiting for a lookup. */
  update(call: ScheduledCall): void {
    if (this.burst?.calls.has(call)) {
      if (this.burst.canServe(call)) {
        return;
      }
      this.burst.calls.delete(call);
    }
    // Pad a repeated call that misses the code cache like a first-time call. Otherwise the number of lookups would
    // reveal how deep in the execution the code was needed.
    if (call.needsCode) {
      call.requiredBurst = 'with code';
    }
    this.queue.add(call);
  }

  /**
   * Closes a call. A first-time call still causes its burst of PIR lookups, so that traffic does not reveal cache hits.
   */
  close(call: ScheduledCall): void {
    call.setWaiting(false, false, 0, call.since);
    call.isOpen = false;
    this.burst?.calls.delete(call);
    if (call.requiredBurst === 'none') {
      this.queue.delete(call);
    }
  }

  moveLatest(latest: Block): void {
    [...this.queue].filter(({ followsLatest }) => followsLatest).forEach((call) => (call.block = latest));
  }

  /**
   * Removes and returns the queued calls if there are enough to form a portfolio (bulk read). Nonce and balance reads
   * stay queued.
   */
  drainPortfolio(): ScheduledCall[] {
    const open =
      this.queue.size > MAX_ORDINARY ? [...this.queue].filter((call) => call.isOpen && call.size.targets > 0) : [];
    const calls = open.length > MAX_ORDINARY ? open : [];
    calls.forEach((call) => this.queue.delete(call));
    return calls;
  }

  /**
   * Advances the running burst of PIR lookups, and returns whether to send or wait; undefined if the burst has ended.
   */
  advance(now: number): Step | undefined {
    const burst = this.burst!;
    if (now < burst.due) {
      return burst.due;
    }
    burst.advanceHeadStart();
    if (burst.phase !== 'head start') {
      this.admitQueued(burst);
      burst.advance();
    }
    switch (burst.phase) {
      case 'head start':
      case 'lingering':
        return burst.due;
      case 'sending':
        return burst;
      case 'ended':
        return undefined;
    }
  }

  /** Starts a burst of PIR lookups for the queued calls if one is due; otherwise returns until when to wait. */
  tryStart(now: number, notBefore: number): Step {
    const [first] = this.pending().sort((one, other) => one.since - other.since);
    if (first === undefined) {
      this.headStartGaps = 0;
      return Infinity;
    }
    const start = Math.max(first.since + BATCH_WINDOW_MILLIS, notBefore, this.headStartUntil);
    if (now < start) {
      return start;
    }
    const { maxLength, headStartGap, maxHeadStartGaps } = KINDS[this.kind];
    const calls = this.queuedAt(first.block);
    if (this.headStartGaps < maxHeadStartGaps && calls.some(needsHeadStart)) {
      this.headStartGaps++;
      this.headStartUntil = now + headStartGap * this.roundPause;
      return this.headStartUntil;
    }
    this.headStartGaps = 0;
    const demand = demandOf(calls);
    this.burst = new Burst(first.block, demand.shape, maxLength, this.roundPause);
    this.assign(this.burst, calls, demand);
    return this.burst;
  }

  /** Ends the running burst of lookups and returns it. Its unfinished calls go back to the front of the queue. */
  finish(): Burst {
    const ended = this.burst!;
    this.burst = undefined;
    this.queue = new Set([...ended.calls, ...this.queue]);
    ended.calls.forEach((call) => this.update(call));
    return ended;
  }

  /**
   * Moves the queued calls into the running burst of lookups if all fit its block and size. Otherwise all wait for the
   * next burst, so that none overtakes another.
   */
  private admitQueued(burst: Burst): void {
    const [calls, pending] = [this.queuedAt(burst.block), this.pending()];
    const areAllAtBlock = pending.length > 0 && pending.every(({ block }) => isSame(block, burst.block));
    const demand = demandOf(calls);
    if (areAllAtBlock && burst.hasRoom(demand)) {
      this.assign(burst, calls, demand);
    }
  }

  private assign(into: Burst, calls: readonly ScheduledCall[], demand: Demand): void {
    into.add(
      calls.filter(({ isOpen }) => isOpen),
      demand,
    );
    for (const call of calls) {
      call.requiredBurst = 'none';
      this.queue.delete(call);
    }
  }

  private pending(): ScheduledCall[] {
    return [...this.queue].filter(({ wantsBurst }) => wantsBurst);
  }

  private queuedAt(block: Block): ScheduledCall[] {
    return [...this.queue].filter((call) => isSame(call.block, block));
  }
}

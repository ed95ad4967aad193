import type { Block } from '../../read/account.js';
import { isSame } from '../head/head.js';
import { Burst } from './burst.js';
import { MAX_ORDINARY } from './call-size.js';
import { type Demand, demandOf } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';

/** Delay before the first PIR lookups, in milliseconds, so that RPC calls which arrive close together are batched. */
const BATCH_WINDOW_MILLIS = 20;

/**
 * Limits of the two queues of RPC calls. Portfolios (requests for many token balances or the like) have their own, so
 * that they never block ordinary calls. It sends fewer PIR batches in a row (`maxLength`), since each is slow and
 * "latest" cannot advance until the series ends.
 *
 * While the EVM is still finding the slots to fetch, the first batch is postponed in up to `maxHeadStartGaps` steps.
 * Each lasts `headStartGap` times the PIR client's pause after a round trip.
 */
const KINDS = {
  ordinary: { maxLength: 64, headStartGap: 2, maxHeadStartGaps: 16 },
  portfolios: { maxLength: 32, headStartGap: 6, maxHeadStartGaps: 80 },
} as const;

export type TrackKind = keyof typeof KINDS;

export const TRACKS: readonly TrackKind[] = ['ordinary', 'portfolios'];

/**
 * The scheduler's instruction: either a burst (series of PIR batches) whose next batch to send now, or the time until
 * which to wait unless the schedule changes.
 */
export type Step = Burst | number;

/**
 * Whether to delay the first PIR batch until this RPC call has run once in the EVM. With its bytecode cached, that run
 * finds the slots to fetch; a batch sent earlier would hold only dummy lookups.
 */
const needsHeadStart = ({ isExecuting, requiredBurst, isInPortfolio }: ScheduledCall): boolean =>
  isExecuting && (requiredBurst === 'without code' || (isInPortfolio && requiredBurst === 'none'));

/**
 * A queue of RPC calls, served by one burst (series of padded batches of PIR lookups) at a time. Times are in
 * milliseconds.
 */
export class Track {
  burst: Burst | undefined;
  /** RPC calls not assigned to the current burst (series of PIR batches), oldest first. */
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

  /** Enqueues an RPC call, or reschedules one that has moved to another block or started waiting for a PIR lookup. */
  update(call: ScheduledCall): void {
    if (this.burst?.calls.has(call)) {
      if (this.burst.canServe(call)) {
        return;
      }
      this.burst.calls.delete(call);
    }
    // An RPC call that misses the code cache gets as many padded PIR batches as a never-seen call. Otherwise their
    // number would reveal how deep in the execution the bytecode was needed.
    if (call.needsCode) {
      call.requiredBurst = 'with code';
    }
    this.queue.add(call);
  }

  /**
   * Marks an RPC call as finished. If it was the first call to a contract function, PIR lookups are still sent for it,
   * as dummies, so that the servers cannot tell that the cache answered it.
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
   * Removes and returns the queued RPC calls if there are enough to treat as one portfolio (a large read, such as a
   * scan of token balances, which is queued separately). Reads of nonces and ether balances stay.
   */
  drainPortfolio(): ScheduledCall[] {
    const open =
      this.queue.size > MAX_ORDINARY ? [...this.queue].filter((call) => call.isOpen && call.size.targets > 0) : [];
    const calls = open.length > MAX_ORDINARY ? open : [];
    calls.forEach((call) => this.queue.delete(call));
    return calls;
  }

  /**
   * Advances the current burst (series of PIR batches), and returns whether to send or wait; undefined if the burst has
   * ended.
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

  /**
   * Starts a burst (series of PIR batches) for the queued RPC calls if one is due; otherwise returns when to try again.
   */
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

  /**
   * Ends the current burst (series of PIR batches) and returns it. Its unfinished RPC calls go back to the front of the
   * queue.
   */
  finish(): Burst {
    const ended = this.burst!;
    this.burst = undefined;
    this.queue = new Set([...ended.calls, ...this.queue]);
    ended.calls.forEach((call) => this.update(call));
    return ended;
  }

  /**
   * Moves the queued RPC calls into the current burst (series of PIR batches) if all fit its block and batch size.
   * Otherwise all wait for the next burst, so that none overtakes another.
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

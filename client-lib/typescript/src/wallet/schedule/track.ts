import type { Block } from '../../read/account.js';
import { isSame } from '../head/head.js';
import { Burst } from './burst.js';
import { demandOf } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';
import { hasCode, isSmall } from './shape.js';

/** Delay before the first wave, in milliseconds, so that RPC calls which arrive close together share it. */
const BATCH_WINDOW_MILLIS = 20;
/** Finished calls beyond this many add nothing to a burst. A refusal would let a caller count those that were new. */
const MAX_QUEUED = 4096;

/**
 * Limits of the two tracks. Portfolios have their own, so they never block ordinary calls.
 *
 * `maxLength` caps the number of waves in a burst. The cap is lower for portfolios than for ordinary calls, because
 * portfolio waves are slow and "latest" cannot advance during a burst.
 *
 * While the EVM is still finding the slots to fetch, the track postpones the first wave up to `maxHeadStartGaps` times.
 * `headStartGap` is the length of each delay, as a multiple of the client's pause between round trips.
 */
const KINDS = {
  ordinary: { maxLength: 64, headStartGap: 2, maxHeadStartGaps: 16 },
  portfolios: { maxLength: 32, headStartGap: 6, maxHeadStartGaps: 80 },
} as const;

export type TrackKind = keyof typeof KINDS;

export const TRACKS: readonly TrackKind[] = ['ordinary', 'portfolios'];

/**
 * The scheduler's instruction to the sender of waves. A `Burst` means: send its next wave now. A number means: wait
 * until that time, or until the schedule changes.
 */
export type Step = Burst | number;

/**
 * Returns whether to delay a first wave without bytecode until this RPC call has run once in the EVM. That run finds
 * the slots to fetch. A wave sent before the run would hold only dummy lookups.
 */
const needsHeadStart = ({ isExecuting, requiredBurst, isInPortfolio, size }: ScheduledCall): boolean =>
  isExecuting && (requiredBurst === 'with code' ? size.listed > 0 : requiredBurst !== 'none' || isInPortfolio);

const pendingOf = (calls: readonly ScheduledCall[]): ScheduledCall[] => calls.filter(({ wantsBurst }) => wantsBurst);

const callsAt = (calls: readonly ScheduledCall[], block: Block): ScheduledCall[] =>
  calls.filter((call) => isSame(call.block, block));

/** A queue of RPC calls, served by one burst at a time. Times are in milliseconds. */
export class Track {
  burst: Burst | undefined;
  /** RPC calls not assigned to the current burst, oldest first. */
  private queue = new Set<ScheduledCall>();
  private headStartGaps = 0;
  private headStartUntil = -Infinity;
  /** The call whose block goes next, although older calls wait at other blocks. */
  private overtaking: ScheduledCall | undefined;
  private hasOvertaken = false;

  constructor(
    private readonly kind: TrackKind,
    private readonly roundPause: number,
  ) {}

  /** Enqueues an RPC call, or reschedules one that has moved to another block or started waiting for a lookup. */
  update(call: ScheduledCall): void {
    if (this.burst?.calls.has(call)) {
      if (this.burst.canServe(call)) {
        return;
      }
      this.burst.calls.delete(call);
    }
    // After a miss in the code cache, send a fully padded burst, as for a first-time RPC call. An unpadded wave count
    // would tell the parties how far the call ran before it needed the bytecode.
    if (call.needsCode) {
      call.requiredBurst = 'with code';
    }
    this.queue.add(call);
  }

  /**
   * Marks an RPC call as finished. The user's first call to a contract function still triggers dummy waves, so the
   * parties cannot tell that the cache answered the call.
   */
  close(call: ScheduledCall): void {
    call.setWaiting(false, false, 0, call.since);
    call.isOpen = false;
    this.burst?.calls.delete(call);
    if (call.requiredBurst === 'none' || this.queue.size > MAX_QUEUED) {
      this.queue.delete(call);
    }
  }

  moveLatest(latest: Block): void {
    [...this.queue].filter(({ followsLatest }) => followsLatest).forEach((call) => (call.block = latest));
  }

  /** Returns the open, queued RPC calls that may be pieces of one request with this one. A nonce is never among them. */
  piecesBeside({ size: { selector } }: ScheduledCall): ScheduledCall[] {
    return [...this.queue].filter(({ isOpen, size }) => isOpen && size.targets > 0 && size.selector === selector);
  }

  dequeue(call: ScheduledCall): void {
    this.queue.delete(call);
  }

  /** Advances the current burst, and returns whether to send or wait; undefined if the burst has ended. */
  advance(now: number, beside: Burst | undefined): Step | undefined {
    const burst = this.burst!;
    if (burst.flights.count > 0 && !burst.canOverlap) {
      return Infinity;
    }
    if (now < burst.due) {
      return burst.due;
    }
    if (burst.flights.count > 0) {
      return burst;
    }
    this.admitQueued(burst, this.eligible(beside));
    burst.advance(now);
    switch (burst.phase) {
      case 'lingering':
        return burst.due;
      case 'sending':
        return burst;
      case 'ended':
        return undefined;
    }
  }

  /** Starts a burst for the queued RPC calls. If it is too early for that, returns when to try again. */
  tryStart(now: number, notBefore: number, beside: Burst | undefined): Step {
    const eligible = this.eligible(beside);
    const pending = pendingOf(eligible).sort((one, other) => one.since - other.since);
    const first = pending.find((call) => call === this.overtaking) ?? pending.at(0);
    if (first === undefined) {
      this.headStartGaps = 0;
      return Infinity;
    }
    const start = Math.max(first.since + BATCH_WINDOW_MILLIS, notBefore, this.headStartUntil);
    if (now < start) {
      return start;
    }
    const { maxLength, headStartGap, maxHeadStartGaps } = KINDS[this.kind];
    const calls = callsAt(eligible, first.block);
    const demand = demandOf(calls);
    if (this.headStartGaps < maxHeadStartGaps && !hasCode(demand.shape) && calls.some(needsHeadStart)) {
      this.headStartGaps++;
      this.headStartUntil = now + headStartGap * this.roundPause;
      return this.headStartUntil;
    }
    this.headStartGaps = 0;
    this.hasOvertaken = !isSame(first.block, pending[0].block);
    this.burst = new Burst(first.block, demand, maxLength, this.roundPause, now);
    this.assign(this.burst, calls);
    return this.burst;
  }

  /** Ends the current burst and returns it. Its unfinished RPC calls go back to the front of the queue. */
  finish(): Burst {
    const ended = this.burst!;
    this.burst = undefined;
    this.queue = new Set([...ended.calls, ...this.queue]);
    ended.calls.forEach((call) => this.update(call));
    // Every second burst may go to the newest block, so that many long calls at older ones cannot hold up a payment.
    const newer = pendingOf([...this.queue]).filter(({ block }) => block.number > ended.block.number);
    this.overtaking = this.hasOvertaken
      ? undefined
      : newer.sort((one, other) => other.block.number - one.block.number)[0];
    return ended;
  }

  /**
   * Moves the queued RPC calls into the current burst. If any call needs another block or does not fit the burst, moves
   * none, so that no call overtakes another.
   */
  private admitQueued(burst: Burst, eligible: readonly ScheduledCall[]): void {
    const [calls, pending] = [callsAt(eligible, burst.block), pendingOf(eligible)];
    const areAllAtBlock = pending.length > 0 && pending.every(({ block }) => isSame(block, burst.block));
    const demand = demandOf(calls);
    if (areAllAtBlock && burst.hasRoom(demand)) {
      burst.reserve(demand);
      this.assign(burst, calls);
    }
  }

  private assign(into: Burst, calls: readonly ScheduledCall[]): void {
    calls.filter(({ isOpen }) => isOpen).forEach((call) => into.calls.add(call));
    for (const call of calls) {
      call.joinBurst();
      this.queue.delete(call);
    }
  }

  /**
   * Returns the queued RPC calls that may cause traffic while the other queue's burst `beside` runs. A call that came
   * during that burst's padding must wait, or its first wave would show when the call before it was answered. Only
   * small requests are exempt, so that a nonce never waits for a portfolio.
   */
  private eligible(beside: Burst | undefined): ScheduledCall[] {
    const queued = [...this.queue];
    const isLater = ({ openedAt }: ScheduledCall): boolean => beside !== undefined && openedAt >= beside.paddingSince;
    const areExempt = (calls: ScheduledCall[]): boolean => this.kind === 'ordinary' && isSmall(demandOf(calls).shape);
    const later = queued.filter(isLater);
    const exempt = [later, later.filter(({ size }) => size.targets === 0)].find(areExempt) ?? [];
    return queued.filter((call) => !isLater(call) || exempt.includes(call));
  }
}

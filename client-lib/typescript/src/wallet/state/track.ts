import type { Block } from '../../read/account.js';
import { isSame } from '../head/head.js';
import { Burst } from './burst.js';
import { MAX_ORDINARY } from './call-size.js';
import { type Demand, demandOf } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';

/** Calls that come within this time wait together. */
const GATHERING = 20;

/**
 * Portfolios have a track of their own, so that no other call waits for one. Its bursts are shorter, since its waves take
 * long and the latest block stands still meanwhile. A burst waits for calls that run ahead in gaps of so many round
 * pauses, and for so many gaps at most.
 */
const KINDS = {
  ordinary: { maxLength: 64, headStartGap: 2, maxHeadStartGaps: 16 },
  portfolios: { maxLength: 32, headStartGap: 6, maxHeadStartGaps: 80 },
} as const;

export type TrackKind = keyof typeof KINDS;

export const TRACKS: readonly TrackKind[] = ['ordinary', 'portfolios'];

/** The burst whose next wave leaves now, or else until when there is nothing to do unless a call or the other track changes. */
export type Step = Burst | number;

/** With its code at hand, a call names all its slots in its first run. A wave that left before would be empty. */
const needsHeadStart = ({ runs, owed, isOfPortfolio }: ScheduledCall): boolean =>
  runs && (owed === 'burst' || (isOfPortfolio && owed === 'nothing'));

/** Some of the calls, and their bursts, one at a time. Times are in milliseconds. */
export class Track {
  burst: Burst | undefined;
  /** Calls that are in no burst, oldest first. */
  private outside = new Set<ScheduledCall>();
  private headStartGaps = 0;
  private headStartUntil = -Infinity;

  constructor(
    private readonly kind: TrackKind,
    private readonly roundPause: number,
  ) {}

  get size(): number {
    return this.outside.size + (this.burst?.calls.size ?? 0);
  }

  /** Adds a call, or tells that it has changed its block or begun to wait. */
  update(call: ScheduledCall): void {
    if (this.burst?.calls.has(call)) {
      if (this.burst.serves(call)) {
        return;
      }
      this.burst.calls.delete(call);
    }
    // A known call that lacks code gets the burst of a new one, or its length would tell how deep the code lay.
    if (call.needsCode) {
      call.owed = 'burst with code';
    }
    this.outside.add(call);
  }

  /** Ends a call. A new one gets its burst all the same. */
  close(call: ScheduledCall): void {
    call.setWaiting(false, false, 0, call.since);
    call.isOpen = false;
    this.burst?.calls.delete(call);
    if (call.owed === 'nothing') {
      this.outside.delete(call);
    }
  }

  moveLatest(latest: Block): void {
    [...this.outside].filter(({ namesLatest }) => namesLatest).forEach((call) => (call.block = latest));
  }

  /** Gives up the calls that are in no burst, if together they are a portfolio. A nonce or a balance among them stays. */
  takePortfolio(): ScheduledCall[] {
    const open =
      this.outside.size > MAX_ORDINARY ? [...this.outside].filter((call) => call.isOpen && call.size.targets > 0) : [];
    const calls = open.length > MAX_ORDINARY ? open : [];
    calls.forEach((call) => this.outside.delete(call));
    return calls;
  }

  /** Returns the running burst's next step; nothing if it is over. */
  goOn(now: number): Step | undefined {
    const burst = this.burst!;
    if (now < burst.due || burst.givesHeadStart()) {
      return burst.due;
    }
    this.admit(burst);
    if (burst.goesOn()) {
      return burst;
    }
    return burst.lingers() ? burst.due : undefined;
  }

  /** Begins a burst if one is due. */
  begin(now: number, notBefore: number): Step {
    const [first] = this.wanting().sort((one, other) => one.since - other.since);
    if (first === undefined) {
      this.headStartGaps = 0;
      return Infinity;
    }
    const start = Math.max(first.since + GATHERING, notBefore, this.headStartUntil);
    if (now < start) {
      return start;
    }
    const { maxLength, headStartGap, maxHeadStartGaps } = KINDS[this.kind];
    const calls = this.at(first.block);
    if (this.headStartGaps < maxHeadStartGaps && calls.some(needsHeadStart)) {
      this.headStartGaps++;
      this.headStartUntil = now + headStartGap * this.roundPause;
      return this.headStartUntil;
    }
    this.headStartGaps = 0;
    const demand = demandOf(calls);
    this.burst = new Burst(first.block, demand.shape, maxLength, this.roundPause);
    this.take(this.burst, calls, demand);
    return this.burst;
  }

  /** Ends the running burst, and returns it. Its open calls wait for the next. */
  end(): Burst {
    const ended = this.burst!;
    this.burst = undefined;
    this.outside = new Set([...ended.calls, ...this.outside]);
    ended.calls.forEach((call) => this.update(call));
    return ended;
  }

  /** Later calls join a burst if all fit its shape. Else they wait for the next, and none overtakes them. */
  private admit(burst: Burst): void {
    const [calls, wanting] = [this.at(burst.block), this.wanting()];
    const areAllHere = wanting.length > 0 && wanting.every(({ block }) => isSame(block, burst.block));
    const demand = demandOf(calls);
    if (areAllHere && burst.hasRoom(demand)) {
      this.take(burst, calls, demand);
    }
  }

  private take(into: Burst, calls: readonly ScheduledCall[], demand: Demand): void {
    into.add(
      calls.filter(({ isOpen }) => isOpen),
      demand,
    );
    for (const call of calls) {
      call.owed = 'nothing';
      this.outside.delete(call);
    }
  }

  private wanting(): ScheduledCall[] {
    return [...this.outside].filter(({ wantsBurst }) => wantsBurst);
  }

  private at(block: Block): ScheduledCall[] {
    return [...this.outside].filter((call) => isSame(call.block, block));
  }
}

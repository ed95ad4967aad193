import type { Block } from '../../read/account.js';
import { isSame } from '../head/head.js';
import { BackOff } from './back-off.js';
import { Burst, shapeOf } from './burst.js';
import type { ScheduledCall } from './scheduled-call.js';

/** Calls that come within this time wait together. */
const GATHERING = 20;
const MAX_SMALL_CALLS = 8;
const MAX_SMALL_BYTES = 1024;

/** Hears of bursts, from within `next`. */
export interface ScheduleListener {
  began?(): void;
  ended?(burst: Burst): void;
}

const areNew = (calls: readonly ScheduledCall[]): boolean => calls.some(({ owesBurst }) => owesBurst);
const areMany = (calls: readonly ScheduledCall[]): boolean =>
  calls.length > MAX_SMALL_CALLS || calls.reduce((sum, { dataBytes }) => sum + dataBytes, 0) > MAX_SMALL_BYTES;

/**
 * Decides when waves leave, and in which shape: all that the parties see. It knows of calls only what the user has asked,
 * and whether they still wait. The gateway has the same; proto/src/test/resources has traces for both. Times are in
 * milliseconds.
 */
export class Schedule {
  backOff = BackOff.NONE;
  /** Calls that are in no burst, oldest first. */
  private outside = new Set<ScheduledCall>();
  private burst: Burst | undefined;

  /** @param roundPause the client's; the time between two waves is a multiple of it */
  constructor(
    private readonly roundPause: number,
    private readonly listener: ScheduleListener,
  ) {}

  get isRunning(): boolean {
    return this.burst !== undefined;
  }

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
      call.owesBurst = true;
    }
    this.outside.add(call);
  }

  /** Ends a call. A new one gets its burst all the same. */
  close(call: ScheduledCall): void {
    call.waits = false;
    call.isOpen = false;
    this.burst?.calls.delete(call);
    if (!call.owesBurst) {
      this.outside.delete(call);
    }
  }

  /** Moves the calls for the latest block that wait for a later burst, so that its block does not tell when they came. */
  moveLatest(latest: Block): void {
    [...this.outside].filter(({ namesLatest }) => namesLatest).forEach((call) => (call.block = latest));
  }

  /** Returns the burst whose next wave leaves now, or else until when there is nothing to do unless a call changes. */
  next(now: number): Burst | number {
    const { burst } = this;
    if (burst === undefined) {
      return this.begin(now);
    }
    if (now < burst.due) {
      return burst.due;
    }
    this.admit(burst);
    if (burst.goesOn()) {
      return burst;
    }
    if (burst.lingers()) {
      return burst.due;
    }
    this.end(burst, now);
    return this.begin(now);
  }

  private begin(now: number): Burst | number {
    const [first] = this.wanting().sort((one, other) => one.since - other.since);
    const start = first === undefined ? Infinity : Math.max(first.since + GATHERING, this.backOff.until);
    if (now < start) {
      return start;
    }
    const calls = this.at(first.block);
    this.burst = new Burst(first.block, shapeOf(areMany(calls), areNew(calls)), this.roundPause);
    this.take(this.burst, calls);
    this.listener.began?.();
    return this.burst;
  }

  /** Later calls join a burst if all fit its shape. Else they wait for the next, and none overtakes them. */
  private admit(burst: Burst): void {
    const [calls, wanting] = [this.at(burst.block), this.wanting()];
    const areAllHere = wanting.length > 0 && wanting.every(({ block }) => isSame(block, burst.block));
    if (areAllHere && burst.hasRoom(areMany(calls), areNew(calls))) {
      this.take(burst, calls);
    }
  }

  private take(into: Burst, calls: readonly ScheduledCall[]): void {
    into.add(
      calls.filter(({ isOpen }) => isOpen),
      areNew(calls),
    );
    for (const call of calls) {
      call.owesBurst = false;
      this.outside.delete(call);
    }
  }

  private wanting(): ScheduledCall[] {
    return [...this.outside].filter(({ wantsBurst }) => wantsBurst);
  }

  private at(block: Block): ScheduledCall[] {
    return [...this.outside].filter((call) => isSame(call.block, block));
  }

  private end(ended: Burst, now: number): void {
    this.burst = undefined;
    this.outside = new Set([...ended.calls, ...this.outside]);
    ended.calls.forEach((call) => this.update(call));
    if (ended.isDamaged) {
      this.backOff = this.backOff.next(now);
    }
    this.listener.ended?.(ended);
  }
}

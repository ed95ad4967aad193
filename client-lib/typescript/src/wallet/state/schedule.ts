import type { Block } from '../../read/account.js';
import { Burst, type Call, isSame } from './burst.js';

/** Calls that come within this time wait together. */
const GATHERING = 20;
const MAX_SMALL_CALLS = 8;
const MAX_SMALL_BYTES = 1024;
const FIRST_PAUSE = 1000;
const LONGEST_PAUSE = 3_600_000;
const CLEAN_DAY = 86_400_000;

/** The last pause after a wrong seal. */
export interface Pause {
  readonly millis: number;
  readonly until: number;
}

export const NO_PAUSE: Pause = { millis: 0, until: 0 };

const areNew = (calls: readonly Call[]): boolean => calls.some(({ owesBurst }) => owesBurst);
const areMany = (calls: readonly Call[]): boolean =>
  calls.length > MAX_SMALL_CALLS || calls.reduce((sum, { dataBytes }) => sum + dataBytes, 0) > MAX_SMALL_BYTES;

/**
 * Decides when waves leave, and in which shape: all that the parties see. It knows of calls only what the user has asked,
 * and whether they still wait. The gateway has the same; proto/src/test/resources has traces for both. Times are in
 * milliseconds.
 */
export class Schedule {
  pause = NO_PAUSE;
  /** Calls that are in no burst, oldest first. */
  private outside = new Set<Call>();
  private burst: Burst | undefined;

  /** @param roundPause the client's; the time between two waves is a multiple of it */
  constructor(private readonly roundPause: number) {}

  get size(): number {
    return this.outside.size + (this.burst?.calls.size ?? 0);
  }

  /** Adds a call, or tells that it has changed its block or begun to wait. */
  update(call: Call): void {
    if (this.burst?.serves(call) === false) {
      this.burst.calls.delete(call);
    }
    if (!this.burst?.calls.has(call)) {
      call.owesBurst ||= call.needsCode;
      this.outside.add(call);
    }
  }

  /** Ends a call. A new one gets its burst all the same. */
  close(call: Call): void {
    call.waits = call.isOpen = false;
    this.burst?.calls.delete(call);
    if (!call.owesBurst) {
      this.outside.delete(call);
    }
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
    const start = first === undefined ? Infinity : Math.max(first.since + GATHERING, this.pause.until);
    if (now < start) {
      return start;
    }
    const calls = this.at(first.block);
    this.burst = new Burst(first.block, areMany(calls), areNew(calls), this.roundPause);
    this.take(this.burst, calls);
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

  private take(into: Burst, calls: readonly Call[]): void {
    into.add(
      calls.filter(({ isOpen }) => isOpen),
      areNew(calls),
    );
    for (const call of calls) {
      call.owesBurst = false;
      this.outside.delete(call);
    }
  }

  private wanting(): Call[] {
    return [...this.outside].filter(({ wantsBurst }) => wantsBurst);
  }

  private at(block: Block): Call[] {
    return [...this.outside].filter((call) => isSame(call.block, block));
  }

  private end(ended: Burst, now: number): void {
    this.burst = undefined;
    this.outside = new Set([...ended.calls, ...this.outside]);
    ended.calls.forEach((call) => this.update(call));
    if (ended.isDamaged) {
      const isFirst = this.pause.millis === 0 || now - this.pause.until > CLEAN_DAY;
      const millis = isFirst ? FIRST_PAUSE : Math.min(2 * this.pause.millis, LONGEST_PAUSE);
      this.pause = { millis, until: now + millis };
    }
  }
}

const FIRST = 1000;
const LONGEST = 3_600_000;
const CLEAN_DAY = 86_400_000;

/**
 * The time after a wrong seal in which no burst begins. It doubles with each one, which bounds how often a liar can try a
 * guess. Times are in milliseconds.
 */
export class BackOff {
  static readonly NONE = new BackOff(0, -Infinity);

  /** @param millis how long the last one was; 0 if there was none */
  constructor(
    readonly millis: number,
    readonly until: number,
  ) {}

  /** Returns the one that follows on a damaged burst. */
  next(now: number): BackOff {
    const isFirst = this.millis === 0 || now - this.until > CLEAN_DAY;
    const longer = isFirst ? FIRST : Math.min(2 * this.millis, LONGEST);
    return new BackOff(longer, now + longer);
  }

  /** Returns the same on another clock, given what both show now. A clock that was set back does not prolong it. */
  onClock(ownNow: number, otherNow: number): BackOff {
    const length = Math.min(this.millis, LONGEST);
    return length > 0 ? new BackOff(length, otherNow + Math.min(this.until - ownNow, length)) : BackOff.NONE;
  }
}

const INITIAL_MILLIS = 1000;
const MAX_MILLIS = 3_600_000;
const RESET_AFTER_MILLIS = 86_400_000;

/**
 * Exponential back-off after a PIR answer with a wrong seal (row checksum). No burst of lookups starts during it, which
 * limits how often a malicious server can corrupt a row to test whether the wallet reads it. Times are in milliseconds.
 */
export class BackOff {
  static readonly NONE = new BackOff(0, -Infinity);

  /** @param millis duration of the most recent back-off; 0 if there was none */
  constructor(
    readonly millis: number,
    readonly until: number,
  ) {}

  /**
   * Returns the back-off after another corrupt answer: twice as long, up to an hour, or 1 s after a day without one.
   */
  next(now: number): BackOff {
    const isFirst = this.millis === 0 || now - this.until > RESET_AFTER_MILLIS;
    const longer = isFirst ? INITIAL_MILLIS : Math.min(2 * this.millis, MAX_MILLIS);
    return new BackOff(longer, now + longer);
  }

  /**
   * Converts the deadline to another clock (monotonic or wall time), given the current time on both. Setting a clock
   * back cannot make the remaining time exceed the back-off's duration.
   */
  toClock(ownNow: number, otherNow: number): BackOff {
    const length = Math.min(this.millis, MAX_MILLIS);
    return length > 0 ? new BackOff(length, otherNow + Math.min(this.until - ownNow, length)) : BackOff.NONE;
  }
}

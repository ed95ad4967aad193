const INITIAL_MILLIS = 1000;
const MAX_MILLIS = 3_600_000;
const RESET_AFTER_MILLIS = 86_400_000;

/**
 * Exponential back-off after an answer fails its checksum. Suspending waves limits how often a malicious party can
 * corrupt a database row to test whether the wallet reads it. Times are in milliseconds.
 */
export class BackOff {
  static readonly NONE = new BackOff(0, -Infinity);

  /**
   * Creates a back-off that suspends waves until the time `until`.
   *
   * @param millis duration of the most recent back-off; 0 if there was none
   */
  constructor(
    readonly millis: number,
    readonly until: number,
  ) {}

  /**
   * Returns the back-off for a new corrupt answer. The duration starts at 1 s and doubles each time, up to an hour. A
   * day without corrupt answers resets the duration.
   */
  next(now: number): BackOff {
    const isFirst = this.millis === 0 || now - this.until > RESET_AFTER_MILLIS;
    const longer = isFirst ? INITIAL_MILLIS : Math.min(2 * this.millis, MAX_MILLIS);
    return new BackOff(longer, now + longer);
  }

  /**
   * Converts the back-off's end time from the monotonic clock to the wall clock, or back. `ownNow` is the current time
   * on the source clock, and `otherNow` on the target clock. The remaining time is capped at the back-off's duration,
   * in case a clock was set back.
   */
  toClock(ownNow: number, otherNow: number): BackOff {
    const length = Math.min(this.millis, MAX_MILLIS);
    return length > 0 ? new BackOff(length, otherNow + Math.min(this.until - ownNow, length)) : BackOff.NONE;
  }
}

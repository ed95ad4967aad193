package org.morphogen.gateway.state;

/**
 * The time after a wrong seal in which no burst begins. It doubles with each one, which bounds how often a liar can try a guess.
 * Times are in milliseconds.
 *
 * @param millis how long the last one was; 0 if there was none
 */
record BackOff(long millis, long until) {
    static final BackOff NONE = new BackOff(0, Long.MIN_VALUE / 2);

    private static final long FIRST = 1000;
    private static final long LONGEST = 3_600_000;
    private static final long CLEAN_DAY = 86_400_000;

    /** Returns the one that follows on a damaged burst. */
    BackOff next(long now) {
        boolean isFirst = millis == 0 || now - until > CLEAN_DAY;
        long longer = isFirst ? FIRST : Math.min(2 * millis, LONGEST);
        return new BackOff(longer, now + longer);
    }

    /** Returns the same on another clock, given what both show now. A clock that was set back does not prolong it. */
    BackOff onClock(long ownNow, long otherNow) {
        if (millis <= 0) {
            return NONE;
        }
        long length = Math.min(millis, LONGEST);
        return new BackOff(length, otherNow + Math.clamp(until - ownNow, -2 * CLEAN_DAY, length));
    }
}

package org.morphogen.coordinator.generation.publication;

import java.time.Duration;

/** Estimates the time remaining from the progress so far. Not thread-safe. */
public final class TimeLeft {
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    /** Minimum time before an estimate is given. */
    private static final long SOONEST_NANOS = Duration.ofSeconds(10).toNanos();

    private long left;
    private long done;
    private long sinceNanos;

    /**
     * Records how much is left, and returns how many minutes that takes at the pace so far; 0 while that is not known.
     * Work begins when something is left after nothing was. More may be added on the way.
     *
     * @param leftNow in bytes, or any other unit
     * @param nanos the time now, on a clock with any origin
     */
    public int minutes(long leftNow, long nanos) {
        if (left == 0) {
            done = 0;
            sinceNanos = nanos;
        } else {
            done += Math.max(0, left - leftNow);
        }
        left = leftNow;
        long took = nanos - sinceNanos;
        return left == 0 || done == 0 || took < SOONEST_NANOS
                ? 0
                : (int) Math.ceil((double) took / done * left / MINUTE_NANOS);
    }
}

package org.morphogen.transport;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Exponential back-off, the pause before something is tried again: {@code first}, doubled after each failure up to {@code longest}.
 *
 * @param first pause after the first failure, at least 1 ms
 * @param longest longest pause, at least {@code first}
 */
public record Backoff(Duration first, Duration longest) {

    private static final int MAX_DOUBLINGS = 20;

    public Backoff {
        if (first.toMillis() < 1 || longest.compareTo(first) < 0) {
            throw new IllegalArgumentException("first must be at least 1 ms and at most longest");
        }
    }

    /** Returns the pause after {@code failures} failures in a row; {@code failures} is at least 1. */
    public Duration after(int failures) {
        Duration wait = first.multipliedBy(1L << Math.min(MAX_DOUBLINGS, failures - 1));
        return wait.compareTo(longest) < 0 ? wait : longest;
    }

    /** Returns that pause, shortened at random by up to a half, so that many callers do not retry at once. */
    public Duration jitteredAfter(int failures) {
        long millis = after(failures).toMillis();
        return Duration.ofMillis(millis / 2 + ThreadLocalRandom.current().nextLong(millis / 2 + 1));
    }
}

package org.morphogen.node.pull;

import java.time.Duration;

/**
 * The pause before a download is tried again: {@code first}, doubled after each failure up to {@code longest}.
 *
 * @param first pause after the first failure, at least 1 ms
 * @param longest longest pause, at least {@code first}
 */
public record Backoff(Duration first, Duration longest) {
    /** The pauses that a shard node uses. */
    public static final Backoff STANDARD = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(15));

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
}

package org.morphogen.client.internal.query;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import org.morphogen.failure.FailureReason;

/**
 * Silences a client that has received {@value #MAX} corrupted answers within a day. A party that lies can make an
 * answer fail only if it has guessed what was asked for; the client's reaction may then confirm the guess. So there are
 * no more than these few reactions a day, unless the user decides otherwise. Thread-safe.
 */
public final class CorruptionLimit {
    /** Number of corrupted answers within {@link #PERIOD} after which nothing more is sent. */
    static final int MAX = 3;
    /** How long a corrupted answer counts. */
    static final Duration PERIOD = Duration.ofDays(1);

    private final InstantSource clock;
    private final Deque<Instant> corrupted = new ArrayDeque<>();

    /** Creates a limit that has seen no corrupted answer. */
    public CorruptionLimit(InstantSource clock) {
        this.clock = clock;
    }

    /** Counts a lookup with a corrupted answer, however many of its rows were wrong. */
    public synchronized void count() {
        corrupted.addLast(clock.instant());
        if (corrupted.size() > MAX) {
            corrupted.removeFirst();
        }
    }

    /** Fails with PARTY_MISBEHAVES if the client must not send anything. */
    public synchronized void check() {
        if (corrupted.size() == MAX && corrupted.getFirst().plus(PERIOD).isAfter(clock.instant())) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    MAX + " answers within a day were corrupted. One of the parties"
                            + " is lying or has faulty memory. Lookups are blocked until the first of these"
                            + " answers is a day old, or you resume them. Inform"
                            + " both operators, without saying what you read.");
        }
    }

    /** Lets the client go on, because its user has decided so. */
    public synchronized void reset() {
        corrupted.clear();
    }
}

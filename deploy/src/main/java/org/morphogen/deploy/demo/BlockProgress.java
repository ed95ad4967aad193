package org.morphogen.deploy.demo;

import java.time.Duration;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Lets the demo wait for as long as blocks arrive, however slow the machine is. */
final class BlockProgress {
    private static final Duration MAX_STALL = Duration.ofSeconds(60);

    private final MonotonicClock clock;
    private long highest = Long.MIN_VALUE;
    private long sinceNanos;

    BlockProgress(MonotonicClock clock) {
        this.clock = clock;
    }

    /** Fails with UNAVAILABLE once the parties have stayed at one block for too long. */
    void require(long reached, long last) {
        if (reached > highest) {
            highest = reached;
            sinceNanos = clock.nanos();
        } else if (clock.nanos() - sinceNanos > MAX_STALL.toNanos()) {
            throw FailureReason.UNAVAILABLE.because(
                    "The parties have stopped at block " + reached + " of " + last + "; see the coordinators' logs.");
        }
    }
}

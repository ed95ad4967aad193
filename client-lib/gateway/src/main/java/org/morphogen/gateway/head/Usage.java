package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.OptionalLong;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Whether the wallet is in use. Lists and blocks are followed by this one clock, so that their traffic does not tell a read of
 * state from a wait for a receipt. Thread-safe.
 */
public final class Usage {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    public Usage(MonotonicClock clock) {
        this.clock = clock;
    }

    /** Notes a call of the wallet. */
    public void note() {
        lastNanos = OptionalLong.of(clock.nanos());
    }

    public boolean isInUse() {
        return lastNanos.stream().anyMatch(last -> clock.nanos() - last < IDLE_TIMEOUT.toNanos());
    }
}

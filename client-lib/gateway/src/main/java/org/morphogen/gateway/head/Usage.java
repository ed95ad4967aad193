package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Whether the wallet is in use. Lists and blocks are followed by this one clock, so that their traffic does not tell a read of
 * state from a wait for a receipt. Thread-safe.
 */
public final class Usage {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private final boolean isCovered;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    private final AtomicLong period = new AtomicLong();

    /** @param isCovered whether there is cover traffic, under which the wallet is always in use */
    public Usage(MonotonicClock clock, boolean isCovered) {
        this.isCovered = isCovered;
        this.clock = clock;
    }

    /** Notes a call of the wallet. */
    public synchronized void note() {
        if (!isInUse()) {
            period.incrementAndGet();
        }
        lastNanos = OptionalLong.of(clock.nanos());
    }

    /** Returns how often the wallet has come into use. */
    public long period() {
        return period.get();
    }

    public boolean isInUse() {
        return isCovered || lastNanos.stream().anyMatch(last -> clock.nanos() - last < IDLE_TIMEOUT.toNanos());
    }
}

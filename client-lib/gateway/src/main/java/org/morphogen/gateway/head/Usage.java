package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Tracks whether the wallet is active: it has made a call in the last ten minutes. Prefetching of state diffs and of
 * blocks shares this one idle timeout, so the traffic does not reveal whether the user reads state or awaits a receipt.
 * Thread-safe.
 */
public final class Usage {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private final boolean hasCoverTraffic;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    private final AtomicLong period = new AtomicLong();

    /**
     * @param hasCoverTraffic whether constant-rate cover traffic is on, in which case the wallet never counts as idle
     */
    public Usage(MonotonicClock clock, boolean hasCoverTraffic) {
        this.hasCoverTraffic = hasCoverTraffic;
        this.clock = clock;
    }

    /** Records a call from the wallet, which restarts the idle timeout. */
    public synchronized void note() {
        if (!isInUse()) {
            period.incrementAndGet();
        }
        lastNanos = OptionalLong.of(clock.nanos());
    }

    /** Returns how many times the wallet has gone from idle to active. */
    public long period() {
        return period.get();
    }

    public boolean isInUse() {
        return hasCoverTraffic || lastNanos.stream().anyMatch(last -> clock.nanos() - last < IDLE_TIMEOUT.toNanos());
    }
}

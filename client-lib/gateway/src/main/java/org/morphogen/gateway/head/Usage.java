package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Tracks whether the wallet is in use: it has made a JSON-RPC request in the last ten minutes. While it is, both state
 * diffs and blocks are prefetched. Separate idle timeouts for the two would show the servers whether the user reads
 * state or awaits a receipt. Thread-safe.
 */
public final class Usage {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private final boolean hasCoverTraffic;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    private final AtomicLong period = new AtomicLong();

    /**
     * @param hasCoverTraffic whether the wallet hides user activity behind constant-rate traffic. It then never counts
     *     as idle, since the servers would see it stop prefetching blocks
     */
    public Usage(MonotonicClock clock, boolean hasCoverTraffic) {
        this.hasCoverTraffic = hasCoverTraffic;
        this.clock = clock;
    }

    /** Records a JSON-RPC request from the wallet, which restarts the idle timeout. */
    public synchronized void note() {
        if (!isInUse()) {
            period.incrementAndGet();
        }
        lastNanos = OptionalLong.of(clock.nanos());
    }

    /** Returns a counter of activity periods, which increases whenever the wallet is used after being idle. */
    public long period() {
        return period.get();
    }

    public boolean isInUse() {
        return hasCoverTraffic || lastNanos.stream().anyMatch(last -> clock.nanos() - last < IDLE_TIMEOUT.toNanos());
    }
}

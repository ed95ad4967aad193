package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Tracks whether the wallet is in use, meaning that it made a JSON-RPC request in the last ten minutes. Any request
 * keeps the prefetching of both state diffs and blocks active. If only the needed kind were prefetched, the PIR servers
 * would learn whether the user is reading state or awaiting a receipt. Thread-safe.
 */
public final class Usage {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private final boolean hasCoverTraffic;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    private final AtomicLong period = new AtomicLong();

    /**
     * @param hasCoverTraffic whether the wallet hides user activity behind constant-rate traffic. Such a wallet never
     *     counts as idle, since a pause in block prefetching would show the PIR servers that the user is inactive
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

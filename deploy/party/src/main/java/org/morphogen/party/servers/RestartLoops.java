package org.morphogen.party.servers;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Notices a server that fails again and again, however long each of its runs takes to load. Thread-safe. */
public final class RestartLoops {
    static final int MAX_RESTARTS = 5;
    private static final Duration HEALTHY = Duration.ofMinutes(10);

    private final MonotonicClock clock;
    private final Map<String, Integer> restarts = new HashMap<>();
    private long unhealthyNanos;

    RestartLoops(MonotonicClock clock) {
        this.clock = clock;
        this.unhealthyNanos = clock.nanos();
    }

    synchronized void noteRestart(String server) {
        restarts.merge(server, 1, Integer::sum);
        unhealthyNanos = clock.nanos();
    }

    /** Takes whether the party's own servers answer lookups now, and returns the one that keeps them from it. */
    public synchronized Optional<String> observe(boolean answer) {
        if (!answer) {
            unhealthyNanos = clock.nanos();
        } else if (clock.nanos() - unhealthyNanos >= HEALTHY.toNanos()) {
            restarts.clear();
        }
        return restarts.entrySet().stream()
                .filter(server -> !answer && server.getValue() >= MAX_RESTARTS)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}

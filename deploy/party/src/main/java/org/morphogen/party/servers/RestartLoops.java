package org.morphogen.party.servers;

import com.google.common.collect.EvictingQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Notices a server that fails again and again, however long each of its runs takes to load. Thread-safe. */
public final class RestartLoops {
    static final int MAX_RESTARTS = 5;
    private static final Duration HEALTHY = Duration.ofMinutes(10);
    private static final Duration RECURRING_WITHIN = Duration.ofDays(1);

    private final MonotonicClock clock;
    private final Map<String, Queue<Long>> lastRestartNanos = new HashMap<>();
    private final Map<String, Integer> restarts = new HashMap<>();
    private long unhealthyNanos;

    RestartLoops(MonotonicClock clock) {
        this.clock = clock;
        this.unhealthyNanos = clock.nanos();
    }

    synchronized void noteRestart(String server) {
        restarts.merge(server, 1, Integer::sum);
        unhealthyNanos = clock.nanos();
        lastRestartNanos
                .computeIfAbsent(server, _ -> EvictingQueue.create(MAX_RESTARTS))
                .add(clock.nanos());
    }

    /** Returns a server that has needed many restarts within a day, even if each has helped, or replicas have hidden it. */
    public synchronized Optional<String> recurring() {
        return lastRestartNanos.entrySet().stream()
                .filter(server -> server.getValue().size() == MAX_RESTARTS
                        && clock.nanos() - server.getValue().element() < RECURRING_WITHIN.toNanos())
                .map(Map.Entry::getKey)
                .findFirst();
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

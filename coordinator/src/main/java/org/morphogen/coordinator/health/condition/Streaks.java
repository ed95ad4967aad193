package org.morphogen.coordinator.health.condition;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tells what has held without a break from what comes and goes under load. It counts polls instead of seconds, so that a pause of
 * this process adds nothing. Not thread-safe.
 */
final class Streaks {
    /** ZooKeeper keeps what a dead coordinator has said for a session's 10 s, and as long again after an election. */
    static final int POLLS = 20;

    private final Map<String, Long> firstPolls = new HashMap<>();

    /** Takes all that holds at this poll, and returns what has held for {@link #POLLS}. */
    Set<String> update(Collection<String> holding, long poll) {
        firstPolls.keySet().retainAll(holding);
        holding.forEach(key -> firstPolls.putIfAbsent(key, poll));
        return Set.copyOf(holding.stream()
                .filter(key -> poll - firstPolls.getOrDefault(key, poll) >= POLLS)
                .toList());
    }
}

package org.morphogen.coordinator.upkeep.recovery;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.transport.Backoff;

/**
 * The ways back that have been tried, and which one comes next. Pure.
 *
 * @param waitNanos since when longer ways have waited for the shortest; empty before the first attempt
 */
record Attempts(Map<String, Tried> byWay, OptionalLong waitNanos) {
    static final Attempts NONE = new Attempts(Map.of(), OptionalLong.empty());

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(30), Duration.ofDays(1));

    /** A longer way waits for this part of what the shortest would save, in case that one's obstacle passes. */
    private static final int DETOUR_PART = 10;

    record Tried(int count, long lastNanos, Optional<String> failure) {}

    /** Returns the shortest way that is open and due. One that has failed comes after the untried ones, since each can take hours. */
    Optional<WayBack> choose(List<WayBack> ways, long lostNanos, long nanos) {
        Duration shortest =
                ways.stream().map(WayBack::time).min(Comparator.naturalOrder()).orElse(Duration.ZERO);
        Duration waited = Duration.ofNanos(nanos - waitNanos.orElse(lostNanos));
        return ways.stream()
                .filter(way -> way.obstacle().isEmpty() && isDue(way.name(), nanos))
                .filter(way -> waited.compareTo(way.time().minus(shortest).dividedBy(DETOUR_PART)) >= 0)
                .min(Comparator.comparingInt((WayBack way) -> count(way.name())).thenComparing(WayBack::time));
    }

    Attempts after(String way, Optional<String> failure, long lostNanos, long nanos) {
        Map<String, Tried> more = new HashMap<>(byWay);
        more.put(way, new Tried(count(way) + 1, nanos, failure));
        // The first attempt may have used up the wait for a longer way, and a second one resumes its download.
        boolean waitsAnew = failure.isPresent() && count(way) == 0;
        return new Attempts(Map.copyOf(more), OptionalLong.of(waitsAnew ? nanos : waitNanos.orElse(lostNanos)));
    }

    Optional<String> failure(String way) {
        return Optional.ofNullable(byWay.get(way)).flatMap(Tried::failure);
    }

    private boolean isDue(String way, long nanos) {
        Tried tried = byWay.get(way);
        return tried == null
                || nanos - tried.lastNanos() >= PAUSES.after(tried.count()).toNanos();
    }

    private int count(String way) {
        return Optional.ofNullable(byWay.get(way)).map(Tried::count).orElse(0);
    }
}

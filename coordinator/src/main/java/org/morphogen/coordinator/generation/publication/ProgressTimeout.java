package org.morphogen.coordinator.generation.publication;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tracks how long loading nodes have made no progress. Not thread-safe. */
final class ProgressTimeout {
    private final Map<String, Seen> nodes = new HashMap<>();

    /**
     * Returns how long a node has made no progress.
     *
     * @param bytes what the node has now. A decrease is not progress: a restarted node begins with what is on its disk
     * @param nanos the time now, on the clock of {@link System#nanoTime}
     */
    Duration of(String nodeId, long bytes, long nanos) {
        Seen seen = nodes.merge(
                nodeId,
                new Seen(bytes, nanos),
                (before, now) -> now.bytes() > before.bytes() ? now : new Seen(bytes, before.sinceNanos()));
        return Duration.ofNanos(nanos - seen.sinceNanos());
    }

    private record Seen(long bytes, long sinceNanos) {}
}

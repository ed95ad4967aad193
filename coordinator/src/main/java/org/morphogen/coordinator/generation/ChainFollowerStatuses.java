package org.morphogen.coordinator.generation;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.following.epoch.ChainFollowerStatus;

/** How far the leader has come in applying new blocks, for each generation. For the leader's thread only. */
public final class ChainFollowerStatuses {
    private final Map<Long, ChainFollowerStatus> statuses = new HashMap<>();

    /** Returns the last status that was reported for a generation; empty before the first report. */
    public Optional<ChainFollowerStatus> of(long generation) {
        return Optional.ofNullable(statuses.get(generation));
    }

    public void put(long generation, ChainFollowerStatus now) {
        statuses.put(generation, now);
    }

    /** Removes the statuses of all other generations. */
    public void keepOnly(Collection<Long> generations) {
        statuses.keySet().retainAll(generations);
    }
}

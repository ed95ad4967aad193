package org.morphogen.coordinator.cluster.leadership;

import java.util.Collection;
import java.util.Collections;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;

/**
 * Decides whether a coordinator stays out of the election: while it cannot reach some shard, and another one reaches all. If none
 * does, all take part, so the leadership does not go round in circles. For one thread.
 */
public final class Candidacy {
    /** Coordinators notice at different moments that a node has gone or come back. */
    static final int CONFIRMING_POLLS = 5;

    private int polls;

    /**
     * Takes the result of a poll, and returns whether to abstain.
     *
     * @param others what the other coordinators reach
     */
    public boolean abstains(CoordinatorLinks own, Collection<CoordinatorLinks> others) {
        boolean isOutdone = !own.reachesAllShards()
                && others.stream()
                        .anyMatch(other ->
                                other.reachesAllShards() && !Collections.disjoint(other.reached(), own.unreached()));
        polls = isOutdone ? Math.min(polls + 1, CONFIRMING_POLLS) : 0;
        return polls == CONFIRMING_POLLS;
    }
}

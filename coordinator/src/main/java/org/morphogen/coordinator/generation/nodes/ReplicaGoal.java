package org.morphogen.coordinator.generation.nodes;

import org.morphogen.coordinator.generation.records.GenerationStore;

/**
 * Tells how many nodes should hold each chunk. There may be no room for a new generation beside the one that is served.
 * Then that one gives up a replica, and the new one begins with a single one, until the old one is over.
 *
 * @param usual number of replicas that the settings ask for
 */
public record ReplicaGoal(GenerationStore store, int usual) {
    /** Whether a generation takes the place of another one replica by replica now. */
    boolean isRolling() {
        long rolling = store.goal().rolling();
        return store.staging().filter(next -> next.generation() == rolling).isPresent()
                || (store.served().filter(now -> now.generation() == rolling).isPresent()
                        && !store.superseded().isEmpty());
    }

    /** Whether the served generation could give up a replica for the next one, and does not yet. */
    public boolean canRoll() {
        return usual > 1 && store.served().isPresent() && !isRolling();
    }

    /** Returns how many replicas a generation should have now. */
    public int of(long generation) {
        if (!isRolling()) {
            return usual;
        }
        return generation == store.goal().rolling() ? 1 : Math.max(1, usual - 1);
    }

    /** Whether a generation must let go of replicas that are more than it should have, to make room for the next one. */
    boolean makesRoom(long generation) {
        return isRolling() && generation != store.goal().rolling();
    }

    /** Whether the served generation has made room for the next one, as far as it can. */
    public boolean roomIsMade() {
        return store
                .served()
                .flatMap(served -> store.assignment(served.generation()))
                .filter(present -> makesRoom(present.generation()))
                .stream()
                .flatMap(present -> present.shards().stream())
                .allMatch(shard -> shard.former().isEmpty() && shard.replicas().size() <= Math.max(1, usual - 1));
    }
}

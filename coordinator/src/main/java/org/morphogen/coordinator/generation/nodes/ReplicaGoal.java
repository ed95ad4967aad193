package org.morphogen.coordinator.generation.nodes;

import java.util.function.IntSupplier;
import org.morphogen.coordinator.generation.records.GenerationStore;

/**
 * Tells how many nodes should hold each chunk. There may be no room for a new generation beside the one that is served.
 * Then that one gives up a replica, and the new one begins with a single one, until the old one is over.
 *
 * @param wanted number of replicas that the party should have, which changes as a party gains or loses members
 */
public record ReplicaGoal(GenerationStore store, IntSupplier wanted) {
    /** Whether a generation takes the place of another one replica by replica now. */
    boolean isRolling() {
        long rolling = store.goal().rolling();
        return store.staging().filter(next -> next.generation() == rolling).isPresent()
                || (store.served().filter(now -> now.generation() == rolling).isPresent()
                        && !store.superseded().isEmpty());
    }

    /** Whether the served generation could give up a replica for the next one, and does not yet. */
    public boolean canRoll() {
        return wanted.getAsInt() > 1 && store.served().isPresent() && !isRolling();
    }

    /** Returns how many replicas a generation should have now. */
    public int of(long generation) {
        if (!isRolling()) {
            return wanted.getAsInt();
        }
        return generation == store.goal().rolling() ? 1 : whileRolling();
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
                .allMatch(shard -> shard.former().isEmpty() && shard.replicas().size() <= whileRolling());
    }

    private int whileRolling() {
        return Math.max(1, wanted.getAsInt() - 1);
    }
}

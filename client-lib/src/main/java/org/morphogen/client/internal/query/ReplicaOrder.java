package org.morphogen.client.internal.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.morphogen.client.internal.view.ShardReplica;

/** The order in which the replicas of a shard are asked. It does not know what is looked up, so it cannot reveal it. */
@FunctionalInterface
public interface ReplicaOrder {
    /** A random order, which spreads clients over the replicas. */
    ReplicaOrder RANDOM = new ReplicaOrder() {
        @Override
        public List<ShardReplica> order(List<ShardReplica> replicas) {
            List<ShardReplica> order = new ArrayList<>(replicas);
            Collections.shuffle(order, ThreadLocalRandom.current());
            return order;
        }

        @Override
        public ReplicaOrder forRoundTrip() {
            return from(ThreadLocalRandom.current().nextInt());
        }
    };

    /**
     * Returns the order that begins with the replica with this number, counted round. It keeps the view's order, in which one
     * number uses all nodes of a party.
     */
    static ReplicaOrder from(int number) {
        return replicas -> {
            List<ShardReplica> order = new ArrayList<>(replicas);

            Collections.rotate(order, -Math.floorMod(number, order.size()));
            return order;
        };
    }

    /** Returns the given replicas of a shard in the order in which to ask them. */
    List<ShardReplica> order(List<ShardReplica> replicas);

    /** Returns the order for all shards of one round trip. */
    default ReplicaOrder forRoundTrip() {
        return this;
    }
}

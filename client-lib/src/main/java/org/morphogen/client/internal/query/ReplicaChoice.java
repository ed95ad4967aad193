package org.morphogen.client.internal.query;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.transport.Endpoint;

/**
 * Chooses the replicas to ask.
 *
 * @param maxAttempts maximum number of replicas to ask; at least 1
 */
record ReplicaChoice(ReplicaOrder order, int maxAttempts) {
    /**
     * Returns the replicas in the order in which to ask them, one for each attempt. Those that failed recently come last.
     * Those that are not ready come after those that are: they may have become ready since the party said so, when all
     * others are suddenly gone.
     */
    List<ShardReplica> attempts(List<ShardReplica> replicas, NodeStreams nodes) {
        Set<Endpoint> recentlyFailed = replicas.stream()
                .map(ShardReplica::endpoint)
                .filter(nodes.avoided()::contains)
                .collect(Collectors.toSet());
        return order.order(replicas).stream()
                .sorted(Comparator.comparing((ShardReplica replica) -> recentlyFailed.contains(replica.endpoint()))
                        .thenComparing(replica -> !replica.ready()))
                .limit(maxAttempts)
                .toList();
    }
}

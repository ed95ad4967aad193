package org.morphogen.coordinator.otherparty;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Replica;

/**
 * Tries the other party's nodes in turn, because its view stands still while it has no leader. A node that has never
 * answered counts as its view says: a firewall may keep this party out. Not thread-safe.
 */
final class OtherNodes {
    private final Predicate<String> answers;
    private final Set<String> known = new HashSet<>();
    private final Set<String> silent = new HashSet<>();
    private int turn;

    /** @param answers calls the node at an endpoint */
    OtherNodes(Predicate<String> answers) {
        this.answers = answers;
    }

    /** Tries the next of the nodes that the view states to be ready. */
    void tryNext(ClusterView view) {
        List<String> ready = view.getServing().getShardsList().stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .filter(Replica::getReady)
                .map(Replica::getEndpoint)
                .distinct()
                .toList();
        known.retainAll(ready);
        silent.retainAll(ready);
        if (ready.isEmpty()) {
            return;
        }
        String node = ready.get(Math.floorMod(turn++, ready.size()));
        if (answers.test(node)) {
            known.add(node);
            silent.remove(node);
        } else if (known.contains(node)) {
            silent.add(node);
        }
    }

    /** Returns the view in which the nodes that have fallen silent are not ready. */
    ClusterView corrected(ClusterView view) {
        if (silent.isEmpty() || !view.hasServing()) {
            return view;
        }
        ClusterView.Builder corrected = view.toBuilder();
        corrected.getServingBuilder().getShardsBuilderList().stream()
                .flatMap(shard -> shard.getReplicasBuilderList().stream())
                .filter(replica -> silent.contains(replica.getEndpoint()))
                .forEach(replica -> replica.setReady(false));
        return corrected.build();
    }
}

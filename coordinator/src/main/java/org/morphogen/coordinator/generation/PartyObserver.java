package org.morphogen.coordinator.generation;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.morphogen.coordinator.membership.NodeObservation;
import org.morphogen.protocol.v1.ClusterView;

/** Puts together what the leader knows of its party at this moment. Used on the leader's thread. */
final class PartyObserver {
    private final LeaderContext context;
    private final GenerationStore store;
    private final Approvals approvals;

    PartyObserver(LeaderContext context, GenerationStore store, Approvals approvals) {
        this.context = context;
        this.store = store;
        this.approvals = approvals;
    }

    PartyObservation observe() {
        return new PartyObservation(
                context.timings().clock().nanos(),
                ownNodes(),
                NodeAssignments.of(store),
                store.goal().drained(),
                approvals.admission());
    }

    /** Returns the registered nodes without those that hold rows of another cluster. */
    private SortedMap<String, NodeObservation> ownNodes() {
        SortedMap<String, NodeObservation> nodes = context.watch().observations();
        nodes.values().removeIf(node -> !node.mayServe(store.cluster()));
        return nodes;
    }

    Optional<String> contradiction() {
        Map<String, NodeObservation> nodes = context.watch().observations();
        Optional<ClusterView> lastView = context.view().known();
        PartyRecords records = store.summary();
        // Without nodes there is nothing to lead, and a view made from outdated records would replace the right one.
        return records.contradiction(nodes, lastView)
                .or(() -> nodes.values().stream().allMatch(NodeObservation::isUnreachable)
                        ? records.loss(lastView)
                        : Optional.empty());
    }

    CommonSnapshots common() {
        return CommonSnapshots.of(
                context.paths().party(), store, context.otherParty().view());
    }
}

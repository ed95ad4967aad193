package org.morphogen.coordinator.generation.nodes;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.coordinator.generation.records.PartyRecords;
import org.morphogen.coordinator.generation.retirement.CommonSnapshots;
import org.morphogen.protocol.v1.ClusterView;

/** Puts together what the leader knows of its party at this moment. Used on the leader's thread. */
public final class PartyObserver {
    private final LeaderContext context;
    private final GenerationStore store;
    private final Approvals approvals;

    public PartyObserver(LeaderContext context, GenerationStore store, Approvals approvals) {
        this.context = context;
        this.store = store;
        this.approvals = approvals;
    }

    public PartyObservation observe() {
        return new PartyObservation(
                context.timings().clock().nanos(),
                ownNodes(),
                NodeAssignments.of(store),
                store.goal().drained(),
                approvals.admission(),
                store.faults().shutOut());
    }

    /** Returns the registered nodes without those that hold rows of another cluster, or are shut out. */
    private SortedMap<String, NodeObservation> ownNodes() {
        SortedMap<String, NodeObservation> nodes = context.watch().observations();
        nodes.values().removeIf(node -> !node.mayServe(store.cluster()));
        nodes.keySet().removeAll(store.faults().shutOut());
        return nodes;
    }

    public Optional<String> contradiction() {
        Map<String, NodeObservation> nodes = context.watch().observations();
        Optional<ClusterView> lastView = context.view().known();
        PartyRecords records = store.summary();
        // Without nodes there is nothing to lead, and a view made from outdated records would replace the right one.
        return records.contradiction(nodes, lastView)
                .or(() -> nodes.values().stream().allMatch(NodeObservation::isUnreachable)
                        ? records.loss(lastView)
                        : Optional.empty());
    }

    public CommonSnapshots common() {
        return CommonSnapshots.of(
                context.paths().party(), store, context.otherParty().view());
    }
}

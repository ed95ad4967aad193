package org.morphogen.coordinator.generation.nodes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.coordinator.cluster.membership.NodeAdmission;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;

/**
 * The party as its leader sees it at one moment.
 *
 * @param nanos that moment, on the clock of {@link System#nanoTime}
 * @param nodes last known state of each registered node that is not shut out, by node id
 * @param assignments the chunks that each node has to hold
 * @param drained ids of nodes on which nothing new is placed
 * @param admission which of the other nodes may get something
 * @param shutOut ids of the nodes that have answered wrongly, and count as away
 */
public record PartyObservation(
        long nanos,
        Map<String, NodeObservation> nodes,
        NodeAssignments assignments,
        Set<String> drained,
        NodeAdmission admission,
        Set<String> shutOut) {
    /** Fails with REQUEST_INVALID if no registered node has this id, and none has to hold chunks. */
    void requireNode(String nodeId) {
        if (!nodes.containsKey(nodeId)
                && !shutOut.contains(nodeId)
                && assignments.forNode(nodeId).isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because("node: this party has no node '" + nodeId + "'.");
        }
    }

    /** Returns by id the status of each node that answers. */
    public Map<String, NodeStatus> statuses() {
        Map<String, NodeStatus> statuses = new TreeMap<>();
        nodes.forEach((id, node) -> node.status().ifPresent(status -> statuses.put(id, status)));
        return statuses;
    }

    /** Whether every registered node has been asked for its status. */
    public boolean complete() {
        return nodes.values().stream().allMatch(NodeObservation::polled);
    }

    /** Returns the ids of the nodes to which a node can forward the queries of a generation. */
    public List<String> reachedBy(String nodeId, long generation) {
        return Optional.ofNullable(nodes.get(nodeId))
                .flatMap(node -> node.held(generation))
                .<List<String>>map(GenerationStatus::getReachedList)
                .orElse(List.of());
    }

    /** Whether there is a node that answers but does not know yet all chunks that it has to hold. */
    public boolean hasUninformedNode() {
        return nodes.values().stream()
                .anyMatch(observation -> observation.status().isPresent() && !knowsAssignments(observation));
    }

    /** Whether a node knows all chunks that it has to hold, so that the memory use that it reports includes them. */
    boolean knowsAssignments(NodeObservation observation) {
        return assignments.forNode(observation.registration().nodeId()).stream()
                .allMatch(assignment -> observation
                        .held(assignment.record().generation())
                        .filter(assignment::isKnown)
                        .isPresent());
    }

    /** Whether a node answers and has loaded all chunks of a shard that it has to hold. */
    public boolean isLoaded(long generation, ShardRecord shard, String nodeId) {
        return Optional.ofNullable(nodes.get(nodeId))
                .filter(node -> assignments.isLoaded(generation, shard, node))
                .isPresent();
    }

    /** Whether some node still holds a generation that it has to drop. */
    public boolean hasSurplus() {
        return nodes.values().stream()
                .anyMatch(observation -> !assignments.unwanted(observation).isEmpty());
    }
}

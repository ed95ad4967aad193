package org.morphogen.coordinator.generation.nodes;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.GenerationStatus;

/** The chunks that each node has to hold, and how they differ from what the node reports. Immutable. */
public final class NodeAssignments {
    private final Map<String, List<NodeAssignment>> byNode;
    private final Map<Long, Recorded> recorded;

    private NodeAssignments(Map<String, List<NodeAssignment>> byNode, Map<Long, Recorded> recorded) {
        this.byNode = byNode;
        this.recorded = recorded;
    }

    /** Takes from the leader's records which chunks each node has to hold. */
    static NodeAssignments of(GenerationStore store) {
        Map<String, List<NodeAssignment>> byNode = new HashMap<>();
        for (GenerationRecord record : store.wanted()) {
            AssignmentRecord assignment = store.assignment(record.generation()).orElseThrow();
            assignment
                    .holders()
                    .map(ReplicaRecord::nodeId)
                    .distinct()
                    .forEach(nodeId -> byNode.computeIfAbsent(nodeId, _ -> new ArrayList<>())
                            .add(new NodeAssignment(
                                    record,
                                    assignment.version(),
                                    assignment.chunksOf(nodeId),
                                    store.earlierAssignment(record.generation())
                                            .map(before -> before.chunksOf(nodeId))
                                            .orElse(List.of()),
                                    assignment.shardsOf(nodeId),
                                    assignment)));
        }
        Map<Long, Recorded> recorded = new HashMap<>();
        store.all().forEach(record -> recorded.put(record.generation(), Recorded.of(record, store)));
        return new NodeAssignments(byNode, recorded);
    }

    /** Returns the chunks that a node has to hold, one entry for each generation. */
    List<NodeAssignment> forNode(String nodeId) {
        return byNode.getOrDefault(nodeId, List.of());
    }

    /** Returns the chunks of one generation that nodes have to hold, by node id. */
    public Map<String, NodeAssignment> forGeneration(long generation) {
        Map<String, NodeAssignment> assignments = new HashMap<>();
        byNode.forEach((nodeId, all) -> all.stream()
                .filter(assignment -> assignment.record().generation() == generation)
                .forEach(assignment -> assignments.put(nodeId, assignment)));
        return assignments;
    }

    /** Whether a node has loaded all chunks of a shard that it has to hold. */
    boolean isLoaded(long generation, ShardRecord shard, NodeObservation node) {
        return forNode(node.registration().nodeId()).stream()
                .filter(assignment -> assignment.record().generation() == generation)
                .anyMatch(assignment -> node.held(generation)
                        .filter(held -> assignment.hasLoaded(shard.chunks(), held))
                        .isPresent());
    }

    /**
     * Returns the generations that a node has to drop: it holds them, but their records no longer assign chunks to it.
     * Generations without a record are not included, because a missing record must never cause a deletion.
     */
    List<Long> unwanted(NodeObservation observation) {
        return surplus(observation)
                .filter(this::isOver)
                .map(GenerationStatus::getGeneration)
                .toList();
    }

    /** Whether the publication of a generation has failed. */
    boolean hasFailed(long generation) {
        Recorded record = recorded.get(generation);
        return record != null && record.failed();
    }

    /** Returns the generations that a node holds although ZooKeeper has no matching record. */
    public List<Long> unrecorded(NodeObservation observation) {
        return surplus(observation)
                .filter(held -> !isOver(held))
                .map(GenerationStatus::getGeneration)
                .toList();
    }

    private Stream<GenerationStatus> surplus(NodeObservation observation) {
        List<NodeAssignment> wanted = forNode(observation.registration().nodeId());
        return observation.status().stream()
                .flatMap(status -> status.getGenerationsList().stream())
                .filter(held -> wanted.stream()
                        .noneMatch(assignment -> assignment.record().generation() == held.getGeneration()));
    }

    private boolean isOver(GenerationStatus held) {
        Recorded record = recorded.get(held.getGeneration());
        return record != null && record.isOver(held);
    }

    /**
     * The parts of a generation's record that show whether a node has to drop the generation.
     *
     * @param snapshot digest of the generation's snapshot
     * @param assignmentVersion version of its current assignment to nodes; a node that holds the generation by an older
     *     version, and is not in this one, has to drop it
     * @param failed whether its publication has failed
     */
    private record Recorded(ByteString snapshot, long assignmentVersion, boolean failed) {
        static Recorded of(GenerationRecord record, GenerationStore store) {
            long version = record.state().isFinal()
                    ? Long.MAX_VALUE
                    : store.assignment(record.generation())
                            .map(AssignmentRecord::version)
                            .orElse(0L);
            return new Recorded(DeltaCodec.bytes(record.digest()), version, record.state() == GenerationState.FAILED);
        }

        boolean isOver(GenerationStatus held) {
            return held.getSnapshotDigest().equals(snapshot) && held.getAssignmentVersion() < assignmentVersion;
        }
    }
}

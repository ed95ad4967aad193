package org.morphogen.coordinator.admin;

import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.WindowRecord;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.PublishProgress.Phase;
import org.morphogen.protocol.v1.StagedGeneration;

/**
 * The progress of a generation that is being published, from ZooKeeper's records and the nodes' status.
 *
 * @param assignment which nodes have to hold its chunks; empty until they are placed
 * @param window empty until the generation begins to catch up with the chain
 */
record PublicationReport(
        GenerationRecord record,
        Optional<AssignmentRecord> assignment,
        Optional<WindowRecord> window,
        Map<String, NodeObservation> observations) {

    StagedGeneration message() {
        StagedGeneration.Builder staged = StagedGeneration.newBuilder()
                .setGeneration(record.generation())
                .setSnapshot(record.snapshot())
                .setPhase(phase());
        assignment.ifPresent(placed -> placed.replicas()
                .map(ReplicaRecord::nodeId)
                .distinct()
                .forEach(nodeId -> {
                    int chunks = placed.chunksOf(nodeId).size();
                    staged.setChunksWanted(staged.getChunksWanted() + chunks)
                            .setChunksReady(staged.getChunksReady() + Math.min(chunks, ready(nodeId)));
                }));
        window.map(WindowRecord::head).map(EpochRecord::binding).ifPresent(staged::setHead);
        return staged.setStalled(window.map(WindowRecord::stalled).orElse("")).build();
    }

    private Phase phase() {
        if (window.isPresent()) {
            return Phase.CATCHING_UP;
        }
        return assignment.isPresent() ? Phase.LOADING : Phase.VERIFYING;
    }

    private int ready(String nodeId) {
        return Optional.ofNullable(observations.get(nodeId))
                .flatMap(observation -> observation.held(record.generation()))
                .map(GenerationStatus::getChunksReady)
                .orElse(0);
    }
}

package org.morphogen.coordinator.generation.recovery;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.generation.nodes.NodeAssignments;
import org.morphogen.coordinator.generation.nodes.PartyObservation;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.GenerationStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds generations that nodes hold although ZooKeeper has no record of them. Nodes keep them until an administrator
 * abandons them. For the leader's thread only.
 */
public final class UnrecordedGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(UnrecordedGenerations.class);
    /**
     * Generation numbers from here on are ignored. Real numbers are far smaller, so this one must be an error of a
     * node, and must not determine the number of the next generation.
     */
    private static final long MAX_GENERATION = 1L << 60;

    private final Set<String> reported = new HashSet<>();

    /** Logs a warning for each generation that a node holds without a record in ZooKeeper, once for each node. */
    public void warn(PartyObservation now) {
        now.nodes().values().forEach(observation -> warn(observation, now.assignments()));
    }

    private void warn(NodeObservation observation, NodeAssignments assignments) {
        String node = observation.registration().nodeId();
        for (long generation : assignments.unrecorded(observation)) {
            if (reported.add(node + "/" + generation)) {
                LOG.warn(
                        "Node {} holds generation {}, of which ZooKeeper has no record, and keeps it. If it is not needed,"
                                + " 'morphogen admin abandon {}' deletes it.",
                        node,
                        generation,
                        generation);
            }
        }
    }

    /**
     * Returns the digest of the snapshot that a node holds as this generation without a matching record in ZooKeeper;
     * empty if no node does.
     */
    public Optional<Bytes32> snapshot(long generation, PartyObservation now) {
        return now.nodes().values().stream()
                .filter(observation -> now.assignments().unrecorded(observation).contains(generation))
                .flatMap(observation -> observation.held(generation).stream())
                .map(held -> DeltaCodec.snapshotDigest(held.getSnapshotDigest()))
                .findFirst();
    }

    /**
     * Returns the newest generation that any node holds, with or without a record in ZooKeeper; 0 if nodes hold none.
     */
    public static long newest(PartyObservation now) {
        return now.nodes().values().stream()
                .flatMap(observation -> observation.status().stream())
                .flatMap(status -> status.getGenerationsList().stream())
                .mapToLong(GenerationStatus::getGeneration)
                .filter(generation -> generation < MAX_GENERATION)
                .max()
                .orElse(0);
    }
}

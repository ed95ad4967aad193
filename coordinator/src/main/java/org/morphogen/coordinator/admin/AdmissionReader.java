package org.morphogen.coordinator.admin;

import java.util.stream.Collectors;
import org.morphogen.coordinator.cluster.membership.Admission;
import org.morphogen.coordinator.cluster.membership.NodeAdmission;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.generation.records.GoalRecord;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/** Reads from ZooKeeper's records which nodes the party admits. Thread-safe. */
public record AdmissionReader(Admission rule, ZooKeeperMirror mirror, ClusterPaths paths) {
    private static final RecordCodec<AssignmentRecord> ASSIGNMENT = new RecordCodec<>(AssignmentRecord.class);

    /** Returns which nodes may get something, unless they are drained. */
    public NodeAdmission current() {
        return rule == Admission.ANY
                ? NodeAdmission.OPEN
                : new NodeAdmission(
                        rule,
                        GoalRecord.in(mirror, paths).approved(),
                        mirror.children(paths.assignments(), ASSIGNMENT).values().stream()
                                .flatMap(AssignmentRecord::holders)
                                .map(ReplicaRecord::nodeId)
                                .collect(Collectors.toSet()));
    }
}

package org.morphogen.coordinator.generation.records;

import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.server.cluster.ClusterId;

/**
 * Records for ZooKeeper, rebuilt from what the party's nodes hold after ZooKeeper has lost its data.
 *
 * @param generations generations that are served now or were served before
 * @param assignments which nodes hold which chunks, one record for each generation
 * @param serving the served generation and its window; empty if no generation is whole
 * @param windows windows of the other generations
 * @param newestHeld the newest generation that the nodes hold, whether it gets a record or not
 * @param nodes ids of the nodes from which the records were rebuilt
 */
public record RebuiltRecords(
        ClusterId cluster,
        List<GenerationRecord> generations,
        List<AssignmentRecord> assignments,
        Optional<ServingRecord> serving,
        List<WindowRecord> windows,
        long newestHeld,
        List<String> nodes) {
    public RebuiltRecords {
        generations = List.copyOf(generations);
        assignments = List.copyOf(assignments);
        windows = List.copyOf(windows);
        nodes = List.copyOf(nodes);
    }

    public GenerationRecord served() {
        return generations.stream()
                .filter(record -> record.generation() == serving.orElseThrow().generation())
                .findFirst()
                .orElseThrow();
    }
}

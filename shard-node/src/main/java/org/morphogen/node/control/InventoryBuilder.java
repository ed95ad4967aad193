package org.morphogen.node.control;

import org.morphogen.epoch.DeltaCodec;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.generation.AssignedChunks;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.protocol.v1.InventoryItem;
import org.morphogen.protocol.v1.NodeInventory;
import org.morphogen.server.cluster.ClusterId;

/**
 * Builds the list of everything that a node holds. A leader that has lost its records restores them from such lists.
 */
final class InventoryBuilder {
    private InventoryBuilder() {}

    static NodeInventory of(HeldGenerations generations) {
        NodeInventory.Builder inventory = NodeInventory.newBuilder()
                .setClusterId(generations.cluster().id().map(ClusterId::hex).orElse(""));
        generations.numbers().stream()
                .flatMap(number -> generations.find(number).stream())
                .forEach(held -> inventory.addGenerations(item(held)));
        return inventory.build();
    }

    private static InventoryItem item(HeldGeneration held) {
        AssignedChunks assignment = held.assignment();
        InventoryItem.Builder item = InventoryItem.newBuilder()
                .setGeneration(assignment.generation())
                .setSnapshotDigest(DeltaCodec.bytes(assignment.snapshot()))
                .setBaseEpoch(DeltaCodec.write(assignment.base()))
                .setAssignmentVersion(assignment.assignmentVersion());
        assignment.chunks().forEach(chunk -> item.addChunks(DeltaCodec.write(chunk)));
        if (held.progress().complete()) {
            held.epochs()
                    .ifPresent(epochs -> epochs.window().reversed().stream()
                            .map(KnownEpoch::epoch)
                            .forEach(epoch -> item.addWindow(DeltaCodec.write(epoch))));
        }
        return item.build();
    }
}

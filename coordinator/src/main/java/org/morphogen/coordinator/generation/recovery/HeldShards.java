package org.morphogen.coordinator.generation.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ConsecutiveChunks;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.InventoryItem;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.ChunkId;

/**
 * The shards of one generation, worked out from what nodes hold: chunks that the same nodes hold form a shard. Nodes
 * that do not answer right now count as the last cluster view lists them, so that their chunks are not deleted as
 * surplus when they come back.
 */
final class HeldShards {
    private final long generation;
    private final long assignmentVersion;
    private final SortedMap<ChunkId, SortedMap<String, ReplicaRecord>> holders = new TreeMap<>();
    /** Epochs that each node can answer, oldest first, by node id. */
    private final Map<String, List<Epoch>> windows = new TreeMap<>();

    /**
     * Combines what nodes report about a generation with the last cluster view.
     *
     * @param items what each node holds of the generation
     * @param viewed the generation in the last cluster view, if that lists it
     */
    HeldShards(long generation, Map<NodeHoldings, InventoryItem> items, Optional<ServedGeneration> viewed) {
        this.generation = generation;
        this.assignmentVersion = items.values().stream()
                .mapToLong(InventoryItem::getAssignmentVersion)
                .max()
                .orElse(0);
        items.forEach(this::add);
        viewed.filter(view -> view.getAssignmentVersion() == assignmentVersion).ifPresent(this::addSilent);
    }

    private void add(NodeHoldings node, InventoryItem item) {
        // A node that has not heard of the newest version yet has what it had.
        if (item.getAssignmentVersion() >= assignmentVersion - 1) {
            ReplicaRecord replica = new ReplicaRecord(node.nodeId(), node.endpoint());
            item.getChunksList()
                    .forEach(chunk -> add(new ChunkId(chunk.getTable(), chunk.getWay(), chunk.getIndex()), replica));
            windows.put(
                    node.nodeId(),
                    item.getWindowList().stream().map(DeltaCodec::read).toList());
        }
    }

    private void addSilent(ServedGeneration view) {
        ViewBuilder.assignment(view)
                .shards()
                .forEach(shard -> shard.replicas().stream()
                        .filter(replica -> !windows.containsKey(replica.nodeId()))
                        .forEach(replica -> shard.chunks().forEach(chunk -> add(chunk, replica))));
    }

    private void add(ChunkId chunk, ReplicaRecord replica) {
        holders.computeIfAbsent(chunk, _ -> new TreeMap<>()).put(replica.nodeId(), replica);
    }

    /** Whether each of these chunks is on some node. */
    boolean hasAll(Collection<ChunkId> chunks) {
        return holders.keySet().containsAll(chunks);
    }

    /** Returns the assignment of chunks to nodes that corresponds to what the nodes hold. */
    AssignmentRecord assignment() {
        Map<SortedMap<String, ReplicaRecord>, List<ChunkId>> byHolders = new LinkedHashMap<>();
        holders.forEach((chunk, replicas) ->
                byHolders.computeIfAbsent(replicas, _ -> new ArrayList<>()).add(chunk));
        List<ShardRecord> shards = new ArrayList<>();
        byHolders.forEach((replicas, chunks) -> shards.add(
                new ShardRecord(shards.size(), List.copyOf(replicas.values()), ConsecutiveChunks.of(chunks))));
        return new AssignmentRecord(generation, assignmentVersion, shards);
    }

    /**
     * Returns the newest consecutive epochs at which each chunk has a node that can answer, oldest first; empty if
     * there is no such epoch.
     *
     * @param most largest number of epochs to return
     */
    List<Epoch> window(int most) {
        List<Epoch> common = windows.values().stream()
                .flatMap(List::stream)
                .distinct()
                .filter(this::isCommon)
                .sorted(Comparator.comparingLong(Epoch::number).reversed())
                .toList();
        List<Epoch> newestFirst = new ArrayList<>();
        for (Epoch epoch : common) {
            boolean follows = newestFirst.isEmpty() || newestFirst.getLast().number() - 1 == epoch.number();
            if (!follows || newestFirst.size() == most) {
                break;
            }
            newestFirst.add(epoch);
        }
        return List.copyOf(newestFirst.reversed());
    }

    private boolean isCommon(Epoch epoch) {
        return holders.values().stream()
                .distinct()
                .allMatch(replicas -> replicas.keySet().stream()
                        .anyMatch(node -> windows.getOrDefault(node, List.of()).contains(epoch)));
    }
}

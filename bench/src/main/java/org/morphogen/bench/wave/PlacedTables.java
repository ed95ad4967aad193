package org.morphogen.bench.wave;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.NodeCapacity;
import org.morphogen.coordinator.cluster.placement.Placement;
import org.morphogen.coordinator.cluster.placement.PlannedNode;
import org.morphogen.coordinator.cluster.placement.RebalancePlanner;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;

/** Where a coordinator puts a model's chunks on equal nodes with ample memory, with one replica. */
public record PlacedTables(WaveModel model, AssignmentRecord assignment) {
    private static final long MEMORY_BYTES = 1L << 44;

    /** Places them as a publication does. */
    public static PlacedTables published(WaveModel model, int nodes) {
        List<NodeCapacity> all = IntStream.range(0, nodes)
                .mapToObj(i -> new NodeCapacity(name(i), "", MEMORY_BYTES))
                .toList();
        return new PlacedTables(model, new AssignmentRecord(1, 1, Placement.place(all, chunks(model), 1)));
    }

    /** Publishes on one node, and lets the others join one by one. */
    public static PlacedTables grown(WaveModel model, int nodes) {
        Map<String, PlannedNode> joined = new HashMap<>();
        AssignmentRecord present = published(model, 1).assignment();
        for (int i = 0; i < nodes; i++) {
            joined.put(name(i), new PlannedNode(name(i), "", "", MEMORY_BYTES, PlannedNode.Standing.IN_USE));
            RebalancePlanner planner = new RebalancePlanner(chunks(model), joined, 1);
            for (Optional<AssignmentRecord> next = Optional.of(present);
                    next.isPresent();
                    next = planner.after(present, (_, _) -> true, true)) {
                present = next.get().withoutFormer();
            }
        }
        return new PlacedTables(model, present);
    }

    private static String name(int node) {
        return "node-%03d".formatted(node);
    }

    private static List<SizedChunk> chunks(WaveModel model) {
        List<SizedChunk> chunks = new ArrayList<>();
        for (Table table : Table.values()) {
            ChunkGeometry geometry = model.geometry(table);
            for (int way = 0; way < WaveModel.WAYS; way++) {
                for (int index = 0; index < geometry.chunksPerWay(); index++) {
                    chunks.add(new SizedChunk(new ChunkId(table.nameInSnapshot(), way, index), geometry.bytes(index)));
                }
            }
        }
        return chunks;
    }

    /** Returns what the node that scans the most of these tables scans. */
    public List<ChunkId> busiest(Set<Table> tables) {
        Map<String, List<ChunkId>> byNode = new TreeMap<>();
        assignment
                .shards()
                .forEach(shard -> shard.chunks().stream()
                        .filter(chunk -> tables.contains(Table.named(chunk.table())))
                        .forEach(byNode.computeIfAbsent(
                                shard.replicas().getFirst().nodeId(), _ -> new ArrayList<>())::add));
        return Collections.max(byNode.values(), Comparator.comparingLong(this::bytes));
    }

    public long bytes(List<ChunkId> chunks) {
        return chunks.stream()
                .mapToLong(chunk -> model.geometry(Table.named(chunk.table())).bytes(chunk.index()))
                .sum();
    }

    /** Returns all bytes that these waves scan, over those of the busiest node in each round trip. */
    public double speedUp(List<WaveShape> waves) {
        List<Set<Table>> trips = waves.stream()
                .flatMap(wave -> model.roundTrips(wave).stream())
                .map(trip -> trip.stream().map(WaveModel.Message::table).collect(Collectors.toSet()))
                .toList();
        return (double) trips.stream()
                        .flatMap(Set::stream)
                        .mapToLong(model::bytes)
                        .sum()
                / trips.stream().map(this::busiest).mapToLong(this::bytes).sum();
    }
}

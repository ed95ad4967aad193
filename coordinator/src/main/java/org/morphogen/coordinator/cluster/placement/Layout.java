package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Which nodes hold each chunk, and how good that is. Immutable.
 *
 * @param groups each with its chunks, at least one
 */
record Layout(SequencedMap<NodeGroup, List<SizedChunk>> groups) {
    /** Safety comes before speed. */
    static final Comparator<Layout> BEST_FIRST =
            Comparator.comparingLong(Layout::bytesAtRisk).thenComparingDouble(Layout::scanTime);

    /** A gain that is not worth a copy. */
    private static final double NEGLIGIBLE = 0.01;

    private record Scan(String table, int place) {}

    /**
     * Gives each group one run of consecutive chunks of every list; empty if they do not fit. The smallest list goes first,
     * since the largest can best fill the memory that is left.
     */
    static Optional<Layout> divide(Collection<List<SizedChunk>> lists, List<NodeGroup> groups) {
        Map<NodeCapacity, Long> memberships = groups.stream()
                .flatMap(group -> group.nodes().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        Map<NodeCapacity, Long> used = new HashMap<>();
        ToLongFunction<NodeGroup> room = group -> group.nodes().stream()
                .mapToLong(
                        node -> (node.freeBytes() - used.getOrDefault(node, 0L)) / memberships.getOrDefault(node, 1L))
                .min()
                .orElseThrow();
        SequencedMap<NodeGroup, List<SizedChunk>> held = new LinkedHashMap<>();
        groups.forEach(group -> held.put(group, new ArrayList<>()));
        for (List<SizedChunk> chunks : lists.stream()
                .sorted(Comparator.comparingLong(SizedChunk::total))
                .toList()) {
            Optional<int[]> ends = ChunkDistribution.ends(chunks, groups, room);
            if (ends.isEmpty()) {
                return Optional.empty();
            }
            for (int g = 0; g < groups.size(); g++) {
                List<SizedChunk> run = chunks.subList(g == 0 ? 0 : ends.get()[g - 1], ends.get()[g]);
                Objects.requireNonNull(held.get(groups.get(g))).addAll(run);
                groups.get(g).nodes().forEach(node -> used.merge(node, SizedChunk.total(run), Long::sum));
            }
        }
        held.values().removeIf(List::isEmpty);
        return Optional.of(new Layout(held));
    }

    /** Whether it pays to move from another layout to this one. */
    boolean improves(Layout present) {
        return bytesAtRisk() == present.bytesAtRisk()
                ? scanTime() < (1 - NEGLIGIBLE) * present.scanTime()
                : bytesAtRisk() < present.bytesAtRisk();
    }

    /** Returns the size of all replicas that share a zone with an earlier one of the same chunk. */
    private long bytesAtRisk() {
        long bytes = 0;
        for (Map.Entry<NodeGroup, List<SizedChunk>> shard : groups.entrySet()) {
            List<NodeCapacity> nodes = shard.getKey().nodes();
            bytes += SizedChunk.total(shard.getValue())
                    * IntStream.range(0, nodes.size())
                            .filter(place -> nodes.subList(0, place).stream().anyMatch(nodes.get(place)::sharesZone))
                            .count();
        }
        return bytes;
    }

    /**
     * Returns how long it takes to read each table once at each place. A read lasts as long as its slowest node, whose speed
     * is taken to be in proportion to its memory.
     */
    private double scanTime() {
        Map<Scan, Map<NodeCapacity, Long>> scanned = new HashMap<>();
        groups.forEach((group, chunks) -> {
            for (int place = 0; place < group.nodes().size(); place++) {
                for (SizedChunk chunk : chunks) {
                    scanned.computeIfAbsent(new Scan(chunk.id().table(), place), _ -> new HashMap<>())
                            .merge(group.nodes().get(place), chunk.bytes(), Long::sum);
                }
            }
        });
        return scanned.values().stream()
                .mapToDouble(nodes -> nodes.entrySet().stream()
                        .mapToDouble(
                                node -> node.getValue() / (double) node.getKey().limitBytes())
                        .max()
                        .orElseThrow())
                .sorted()
                .sum();
    }

    /** Returns the chunks of each node. */
    Map<NodeCapacity, List<SizedChunk>> byNode() {
        Map<NodeCapacity, List<SizedChunk>> chunks = new LinkedHashMap<>();
        groups.forEach((group, held) -> group.nodes()
                .forEach(node ->
                        chunks.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(held)));
        return chunks;
    }
}

package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.settings.ByteSize;

/**
 * Decides which nodes hold which chunks. Deterministic: the same nodes and chunks give the same shards.
 *
 * <p>A round trip reads one or two tables, so each table is divided among all groups of nodes. A client asks the same place of
 * every shard, so the groups form rings, in which each node has each place. Of the groupings that fit, the best {@link Layout}
 * wins. If none has room for that, the list of all chunks is cut once, which wastes the least memory. Nodes that get no chunks
 * become further replicas.
 */
public final class Placement {
    private static final Comparator<NodeCapacity> LARGEST_FIRST =
            Comparator.comparingLong(NodeCapacity::limitBytes).reversed().thenComparing(NodeCapacity::nodeId);
    private static final Comparator<NodeCapacity> EMPTIEST_FIRST =
            Comparator.comparingLong(NodeCapacity::freeBytes).reversed().thenComparing(NodeCapacity::nodeId);

    private Placement() {}

    /**
     * Divides chunks into shards and places these on nodes. Every chunk is in exactly one shard, and every shard is on
     * at least {@code replicas} nodes.
     *
     * @param nodes running nodes with their free memory
     * @param chunks ordered by table, way, index; at least one
     * @param replicas at least 1
     * @throws MorphogenException CAPACITY_LACKING, with the sizes in its facts, when the nodes have too little memory
     */
    public static List<ShardRecord> place(Collection<NodeCapacity> nodes, List<SizedChunk> chunks, int replicas) {
        List<NodeCapacity> ordered = nodes.stream().sorted(EMPTIEST_FIRST).toList();
        List<Draft> drafts = new ArrayList<>();
        layout(nodes, chunks, replicas)
                .orElseThrow(() -> lacking(ordered, chunks, replicas))
                .groups()
                .forEach((group, held) -> drafts.add(new Draft(drafts.size(), new ArrayList<>(group.nodes()), held)));
        return withSpareNodes(drafts, ordered);
    }

    /** Returns the best layout with exactly {@code replicas} nodes for each chunk; empty if none fits. */
    static Optional<Layout> layout(Collection<NodeCapacity> nodes, List<SizedChunk> chunks, int replicas) {
        long smallest = chunks.stream().mapToLong(SizedChunk::bytes).min().orElseThrow();
        List<NodeCapacity> usable =
                nodes.stream().filter(node -> node.freeBytes() >= smallest).toList();
        Collection<List<SizedChunk>> tables = chunks.stream()
                .collect(Collectors.groupingBy(chunk -> chunk.id().table(), LinkedHashMap::new, Collectors.toList()))
                .values();
        return best(tables, groupings(usable, replicas, replicas))
                .or(() -> best(List.of(chunks), groupings(usable, replicas, usable.size())));
    }

    private static Optional<Layout> best(Collection<List<SizedChunk>> lists, Stream<List<NodeGroup>> groupings) {
        return groupings
                .flatMap(groups -> Layout.divide(lists, groups).stream())
                .min(Layout.BEST_FIRST);
    }

    /** Returns ways to group the nodes, also without some of the smallest, which can slow a group down or fill it up. */
    private static Stream<List<NodeGroup>> groupings(List<NodeCapacity> nodes, int replicas, int tries) {
        List<NodeCapacity> bySize = nodes.stream().sorted(LARGEST_FIRST).toList();
        return Stream.of(bySize, nodes.stream().sorted(EMPTIEST_FIRST).toList(), alternatingZones(bySize))
                .flatMap(ordered -> IntStream.iterate(ordered.size(), count -> count >= replicas, count -> count - 1)
                        .limit(tries)
                        .mapToObj(count -> ordered.subList(0, count)))
                .distinct()
                .flatMap(some -> groupings(some, replicas, nodes.size() > replicas))
                .distinct();
    }

    /** Otherwise the first groups could use up all zones but one. */
    private static List<NodeCapacity> alternatingZones(List<NodeCapacity> ordered) {
        return ordered.stream()
                .sorted(Comparator.comparingLong(node -> ordered.subList(0, ordered.indexOf(node)).stream()
                        .filter(node::sharesZone)
                        .count()))
                .toList();
    }

    /**
     * Nodes that all hold everything form no ring. One place then means one node, so that wallets can escape a node that
     * corrupts all its answers.
     */
    private static Stream<List<NodeGroup>> groupings(List<NodeCapacity> ordered, int replicas, boolean withRings) {
        List<NodeGroup> disjoint = NodeGroup.disjoint(ordered, replicas);
        List<NodeGroup> all = NodeGroup.withLeftOver(ordered, replicas);
        return withRings
                ? Stream.of(
                        disjoint,
                        rings(disjoint, replicas, replicas),
                        rings(all, replicas, replicas + 1),
                        rings(all, replicas, replicas))
                : Stream.of(disjoint);
    }

    /** Turns the groups with at least some number of nodes into rings. A ring wastes more of a nearly full memory. */
    private static List<NodeGroup> rings(List<NodeGroup> groups, int replicas, int minNodes) {
        return groups.stream()
                .flatMap(group -> group.nodes().size() < minNodes ? Stream.of(group) : group.ring(replicas).stream())
                .toList();
    }

    private static List<ShardRecord> withSpareNodes(List<Draft> drafts, List<NodeCapacity> ordered) {
        Set<NodeCapacity> busy =
                drafts.stream().flatMap(draft -> draft.nodes().stream()).collect(Collectors.toSet());
        ordered.stream().filter(node -> !busy.contains(node)).forEach(node -> addReplica(drafts, node));
        return drafts.stream().map(Draft::record).toList();
    }

    /**
     * Makes an unused node a further replica of the shard with the fewest replicas, among the shards that fit into its
     * memory.
     */
    private static void addReplica(List<Draft> drafts, NodeCapacity node) {
        drafts.stream()
                .filter(draft -> draft.bytes() <= node.freeBytes())
                .min(Comparator.comparingInt((Draft draft) -> draft.nodes().size())
                        .thenComparingInt(Draft::id))
                .ifPresent(draft -> draft.nodes().add(node));
    }

    private static MorphogenException lacking(List<NodeCapacity> nodes, List<SizedChunk> chunks, int replicas) {
        long neededBytes = SizedChunk.total(chunks);
        long freeBytes = nodes.stream().mapToLong(NodeCapacity::freeBytes).sum();
        String message = nodes.size() < replicas
                ? "%d replicas of each chunk need as many nodes, and %d answer.".formatted(replicas, nodes.size())
                : ("%d nodes with %s free memory in all cannot hold %d chunks of %s in all %d times, each chunk whole"
                                + " on nodes of similar size.")
                        .formatted(
                                nodes.size(),
                                new ByteSize(freeBytes).display(),
                                chunks.size(),
                                new ByteSize(neededBytes).display(),
                                replicas);
        return FailureReason.CAPACITY_LACKING
                .because(message)
                .with("neededBytes", Long.toString(neededBytes))
                .with("freeBytes", Long.toString(freeBytes))
                .with("nodes", Integer.toString(nodes.size()))
                .with("replicas", Integer.toString(replicas));
    }

    /** A shard to which replicas can still be added. */
    private record Draft(int id, List<NodeCapacity> nodes, List<SizedChunk> chunks) {
        long bytes() {
            return SizedChunk.total(chunks);
        }

        ShardRecord record() {
            List<ReplicaRecord> replicas = nodes.stream()
                    .map(node -> new ReplicaRecord(node.nodeId(), node.endpoint()))
                    .toList();
            return new ShardRecord(
                    id,
                    replicas,
                    ConsecutiveChunks.of(
                            chunks.stream().map(SizedChunk::id).sorted().toList()));
        }
    }
}

package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
 * <p>Nodes with similar free memory are grouped, one node for each replica, so that a small node wastes little memory
 * of a large one. The chunks are divided among the groups in order (see {@link ChunkDistribution}), so a shard consists of few
 * ranges of chunks. Left-over nodes, and the nodes of groups without chunks, become additional replicas of shards that
 * fit into their memory. If the chunks do not fit this way, the left-over nodes take a part of them: they form a ring
 * with the last group, in which each shard is on neighbours (three nodes, two replicas: A+B, B+C, C+A).
 */
public final class Placement {
    private static final Comparator<NodeCapacity> LARGEST_FIRST =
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
        List<NodeCapacity> ordered = nodes.stream().sorted(LARGEST_FIRST).toList();
        List<NodeGroup> disjoint = NodeGroup.disjoint(ordered, replicas);
        return ChunkDistribution.byWork(chunks, disjoint)
                .map(ends -> drafts(disjoint, chunks, ends))
                .or(() -> rings(ordered, replicas)
                        .flatMap(ring ->
                                ChunkDistribution.byBytes(chunks, ring)
                                        .map(ends -> drafts(ring, chunks, ends))
                                        .stream())
                        .findFirst())
                .map(drafts -> withSpareNodes(drafts, ordered))
                .orElseThrow(() -> lacking(ordered, chunks, replicas));
    }

    /**
     * Returns ways to group the nodes so that none is left over: first for all nodes, then without one or more of the
     * smallest, which may be too small for any shard.
     */
    private static Stream<List<NodeGroup>> rings(List<NodeCapacity> ordered, int replicas) {
        return IntStream.rangeClosed(0, ordered.size() - replicas)
                .mapToObj(left -> NodeGroup.withRing(ordered.subList(0, ordered.size() - left), replicas));
    }

    private static List<Draft> drafts(List<NodeGroup> groups, List<SizedChunk> chunks, int[] ends) {
        List<Draft> drafts = new ArrayList<>();
        for (int g = 0; g < ends.length; g++) {
            List<SizedChunk> run = chunks.subList(g == 0 ? 0 : ends[g - 1], ends[g]);
            if (!run.isEmpty()) {
                drafts.add(
                        new Draft(drafts.size(), new ArrayList<>(groups.get(g).nodes()), run));
            }
        }
        return drafts;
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
        long neededBytes = chunks.stream().mapToLong(SizedChunk::bytes).sum();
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
            return chunks.stream().mapToLong(SizedChunk::bytes).sum();
        }

        ShardRecord record() {
            List<ReplicaRecord> replicas = nodes.stream()
                    .map(node -> new ReplicaRecord(node.nodeId(), node.endpoint()))
                    .toList();
            return new ShardRecord(
                    id,
                    replicas,
                    ConsecutiveChunks.of(chunks.stream().map(SizedChunk::id).toList()));
        }
    }
}

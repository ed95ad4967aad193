package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.snapshot.ChunkId;

/**
 * The record in ZooKeeper of which nodes hold which chunks of one generation.
 *
 * @param generation number of the generation
 * @param version increases with each change of the assignment
 * @param shards every chunk of the generation is in exactly one of them
 */
public record AssignmentRecord(long generation, long version, List<ShardRecord> shards) {
    public AssignmentRecord {
        shards = List.copyOf(shards);
    }

    /**
     * Returns the next version of the assignment, without the given nodes; empty if that would leave a shard with fewer
     * than {@code replicas} replicas.
     */
    public Optional<AssignmentRecord> without(Set<String> nodeIds, int replicas) {
        List<ShardRecord> left = new ArrayList<>();
        for (ShardRecord shard : shards) {
            List<ReplicaRecord> others = shard.replicas().stream()
                    .filter(replica -> !nodeIds.contains(replica.nodeId()))
                    .toList();
            if (others.size() < replicas) {
                return Optional.empty();
            }
            left.add(new ShardRecord(shard.id(), others, shard.runs()));
        }
        return Optional.of(new AssignmentRecord(generation, version + 1, left));
    }

    /** Returns the next version of the assignment, in which former replicas need not hold their shards any more. */
    public AssignmentRecord withoutFormer() {
        return new AssignmentRecord(
                generation,
                version + 1,
                shards.stream()
                        .map(shard -> new ShardRecord(shard.id(), shard.replicas(), shard.runs()))
                        .toList());
    }

    /** Returns the next version of the assignment, in which former replicas answer again. */
    public AssignmentRecord withFormerBack() {
        return new AssignmentRecord(
                generation,
                version + 1,
                shards.stream()
                        .map(shard ->
                                new ShardRecord(shard.id(), shard.holders().toList(), shard.runs()))
                        .toList());
    }

    /** Whether some node keeps chunks only for clients that have not seen yet who replaces it. */
    public boolean hasFormer() {
        return shards.stream().anyMatch(shard -> !shard.former().isEmpty());
    }

    /** Returns the replicas of all shards of the generation. */
    public Stream<ReplicaRecord> replicas() {
        return shards.stream().flatMap(shard -> shard.replicas().stream());
    }

    /** Returns all nodes that have to hold some shard; a node of two shards comes twice. */
    public Stream<ReplicaRecord> holders() {
        return shards.stream().flatMap(ShardRecord::holders);
    }

    /** Returns the shards of the generation that a node has to hold, usually one. */
    public List<ShardRecord> shardsOf(String nodeId) {
        return shards.stream()
                .filter(shard ->
                        shard.holders().anyMatch(replica -> replica.nodeId().equals(nodeId)))
                .toList();
    }

    /** Returns all chunks of the generation that a node holds, ascending. */
    public List<ChunkId> chunksOf(String nodeId) {
        return shardsOf(nodeId).stream()
                .flatMap(shard -> shard.chunks().stream())
                .sorted()
                .toList();
    }
}

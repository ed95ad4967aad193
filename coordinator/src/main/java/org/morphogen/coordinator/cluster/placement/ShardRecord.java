package org.morphogen.coordinator.cluster.placement;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.snapshot.ChunkId;

/**
 * A set of chunks and the nodes that hold all of them.
 *
 * @param id number of the shard, from 0
 * @param replicas the nodes that answer for the shard, at least one
 * @param runs the chunks, ascending, at least one run
 * @param former nodes that have been replaced and keep the chunks for a while, for clients that still ask them
 */
public record ShardRecord(
        int id,
        List<ReplicaRecord> replicas,
        List<ConsecutiveChunks> runs,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<ReplicaRecord> former) {
    public ShardRecord {
        replicas = List.copyOf(replicas);
        runs = List.copyOf(runs);
        former = List.copyOf(former);
        if (replicas.isEmpty() || runs.isEmpty()) {
            throw new IllegalArgumentException("shard " + id + ": needs a replica and a chunk");
        }
        if (Stream.concat(replicas.stream(), former.stream())
                        .map(ReplicaRecord::nodeId)
                        .distinct()
                        .count()
                < replicas.size() + former.size()) {
            throw new IllegalArgumentException("shard " + id + ": a node is listed twice");
        }
    }

    /** Creates a shard that no node has held before. */
    public ShardRecord(int id, List<ReplicaRecord> replicas, List<ConsecutiveChunks> runs) {
        this(id, replicas, runs, List.of());
    }

    /** Returns all chunks of the shard, ascending. */
    public List<ChunkId> chunks() {
        return runs.stream().flatMap(ConsecutiveChunks::chunks).toList();
    }

    /** Returns all nodes that have to hold the shard, whether they answer for it or not. */
    public Stream<ReplicaRecord> holders() {
        return Stream.concat(replicas.stream(), former.stream());
    }
}

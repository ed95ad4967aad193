package org.morphogen.node.generation;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.pull.Replicas;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;

/**
 * Which chunks of one generation this node must hold, as the party's leader assigned them.
 *
 * @param party party of the node, 0 or 1
 * @param generation number of the generation, not negative
 * @param snapshot digest of the snapshot from which the generation started
 * @param base epoch of the snapshot: 0, or a later one if it was saved from a running party
 * @param assignmentVersion version of the party's assignment of chunks to nodes; not negative
 * @param chunks the chunks, ordered, without duplicates; may be empty
 * @param sources coordinators that serve the snapshot, in order of preference; at most {@value #MAX_SOURCES}
 * @param shards the shards that the chunks belong to; empty in an assignment that was stored without them
 */
public record AssignedChunks(
        int party,
        long generation,
        Bytes32 snapshot,
        Epoch base,
        long assignmentVersion,
        List<ChunkId> chunks,
        List<Endpoint> sources,
        List<HeldShard> shards) {
    /** Maximum number of coordinators from which the node can download the snapshot. */
    public static final int MAX_SOURCES = 16;

    public AssignedChunks {
        Set<ChunkId> ordered = new TreeSet<>(chunks);
        if (ordered.size() != chunks.size()) {
            throw new IllegalArgumentException("chunks: a chunk is listed twice");
        }
        chunks = List.copyOf(ordered);
        sources = List.copyOf(sources);
        shards = List.copyOf(shards);
        if (party != 0 && party != 1) {
            throw new IllegalArgumentException("party: " + party + " is neither 0 nor 1");
        }
        if (generation < 0 || assignmentVersion < 0) {
            throw new IllegalArgumentException("generation and assignment_version: must be at most 2^63 - 1");
        }
        if (sources.size() > MAX_SOURCES) {
            throw new IllegalArgumentException(
                    "sources: " + sources.size() + " given, at most " + MAX_SOURCES + " allowed");
        }
    }

    /** Whether both assignments have the same chunks; the coordinators that serve them may differ. */
    boolean sameChunks(AssignedChunks other) {
        return chunks.equals(other.chunks);
    }

    /** Returns the other nodes that hold a chunk. */
    Replicas replicasOf(ChunkId chunk) {
        return shards.stream()
                .filter(shard -> shard.chunks().contains(chunk))
                .findFirst()
                .map(HeldShard::replicas)
                .orElse(Replicas.NONE);
    }

    /** Whether another assignment differs from this one only in its version and in what other nodes hold. */
    boolean isOnlyNumberedAnew(AssignedChunks other) {
        return sameChunks(other) && sources.equals(other.sources);
    }

    /** Whether both assignments are for the same snapshot at the same epoch. */
    boolean sameMatrix(AssignedChunks other) {
        return snapshot.equals(other.snapshot) && base.equals(other.base);
    }
}

package org.morphogen.coordinator.cluster.membership;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.snapshot.ChunkId;

/** Finds out from a node's status which chunks of a generation the node lacks. Stateless. */
public final class MissingChunks {
    private MissingChunks() {}

    /**
     * Returns which of these chunks are not ready.
     *
     * @param chunks chunks that the node has to hold
     * @param held what the node reports about their generation
     */
    public static List<ChunkId> among(Collection<ChunkId> chunks, GenerationStatus held) {
        if (held.getChunksReady() >= held.getChunksWanted()) {
            return List.of();
        }
        Set<ChunkRef> named = Set.copyOf(held.getMissingChunksList());
        return chunks.stream()
                .filter(chunk -> named.isEmpty() || named.contains(DeltaCodec.write(chunk)))
                .toList();
    }

    /** Returns how many bytes of a generation have not come to the node yet, as far as the node knows. */
    public static long bytes(GenerationStatus held) {
        return Math.max(0, held.getBytesWanted() - held.getBytesReady() - held.getBytesArrived());
    }
}

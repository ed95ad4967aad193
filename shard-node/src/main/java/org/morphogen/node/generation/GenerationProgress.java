package org.morphogen.node.generation;

import java.util.List;
import java.util.Optional;
import org.morphogen.node.epoch.EpochSpan;
import org.morphogen.snapshot.ChunkId;

/**
 * How far a generation is loaded on this node.
 *
 * @param manifestKnown whether this node has the snapshot's manifest
 * @param missing assigned chunks that are not loaded, or cannot be queried
 * @param bytesWanted memory that the assigned chunks take; 0 while the manifest is not known
 * @param bytesArrived what has come already of chunks that are being downloaded or copied
 * @param window epochs that can be queried; empty until the delta log has been read
 * @param problem why loading does not go on, and what to do; empty if there is no problem
 * @param wantsReplica whether this node needs rows that only another replica has
 */
public record GenerationProgress(
        AssignedChunks assignment,
        boolean manifestKnown,
        List<ChunkId> missing,
        long bytesWanted,
        long bytesReady,
        long bytesArrived,
        String problem,
        Optional<EpochSpan> window,
        boolean wantsReplica) {
    public GenerationProgress {
        missing = List.copyOf(missing);
    }

    /** Returns the number of assigned chunks that are loaded and can be queried. */
    public int chunksReady() {
        return assignment.chunks().size() - missing.size();
    }

    /** Whether all chunks that are assigned to this node are loaded and can be queried. */
    public boolean complete() {
        return manifestKnown && missing.isEmpty();
    }
}

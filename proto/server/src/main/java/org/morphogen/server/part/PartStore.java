package org.morphogen.server.part;

import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.snapshot.ChunkId;

/** The parts of chunks that a process has and gives to others. Thread-safe. */
public interface PartStore {
    /**
     * Returns which parts of a chunk this process has.
     *
     * @param snapshot digest of the snapshot that the chunk belongs to
     */
    PartList list(Bytes32 snapshot, ChunkId chunk);

    /**
     * Returns the rows of one part.
     *
     * @throws MorphogenException SNAPSHOT_UNKNOWN, CHUNK_NOT_HELD, REQUEST_INVALID, or STORAGE_FAILED
     */
    byte[] read(Bytes32 snapshot, ChunkId chunk, int part);
}

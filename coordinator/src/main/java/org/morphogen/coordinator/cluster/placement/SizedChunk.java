package org.morphogen.coordinator.cluster.placement;

import java.util.List;
import java.util.stream.Stream;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * A chunk and what it costs a node.
 *
 * @param bytes the memory that it takes
 * @param keysPerRow how heavily it is scanned, compared with other chunks
 */
public record SizedChunk(ChunkId id, long bytes, int keysPerRow) {
    public SizedChunk {
        if (bytes < 1 || keysPerRow < 1) {
            throw new IllegalArgumentException("a chunk has at least one byte and one key a row");
        }
    }

    /** Creates a chunk whose work is its size. */
    public SizedChunk(ChunkId id, long bytes) {
        this(id, bytes, 1);
    }

    /** Returns the arithmetic that the chunk takes, as keys times bytes. */
    long work() {
        return bytes * keysPerRow;
    }

    /** Returns all chunks of a snapshot, ordered by table, way and index. */
    public static List<SizedChunk> of(Manifest manifest) {
        return manifest.tables().stream().flatMap(SizedChunk::of).toList();
    }

    private static Stream<SizedChunk> of(TableManifest table) {
        return table.chunks().stream().map(chunk -> of(table, chunk));
    }

    private static SizedChunk of(TableManifest table, ChunkEntry chunk) {
        return new SizedChunk(
                new ChunkId(table.name(), chunk.way(), chunk.index()),
                (long) chunk.rows() * table.rowBytes(),
                WalletLoad.keysPerRow(table.name(), table.rowsPerWay(), table.rowBytes()));
    }
}

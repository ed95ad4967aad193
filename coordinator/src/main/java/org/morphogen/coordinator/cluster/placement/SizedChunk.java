package org.morphogen.coordinator.cluster.placement;

import java.util.List;
import java.util.stream.Stream;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * A chunk and what it costs a node.
 *
 * @param bytes the memory that it takes
 */
public record SizedChunk(ChunkId id, long bytes) {
    public SizedChunk {
        if (bytes < 1) {
            throw new IllegalArgumentException("a chunk has at least one byte");
        }
    }

    /** Returns all chunks of a snapshot, ordered by table, way and index. */
    public static List<SizedChunk> of(Manifest manifest) {
        return manifest.tables().stream().flatMap(SizedChunk::of).toList();
    }

    private static Stream<SizedChunk> of(TableManifest table) {
        return table.chunks().stream()
                .map(chunk -> new SizedChunk(
                        new ChunkId(table.name(), chunk.way(), chunk.index()), (long) chunk.rows() * table.rowBytes()));
    }

    static long total(List<SizedChunk> chunks) {
        return chunks.stream().mapToLong(SizedChunk::bytes).sum();
    }
}

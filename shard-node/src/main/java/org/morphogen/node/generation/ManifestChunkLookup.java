package org.morphogen.node.generation;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/** Looks up chunks in a snapshot's manifest: their sizes, checksums and segments. */
final class ManifestChunkLookup {
    private ManifestChunkLookup() {}

    /** Fails with REQUEST_INVALID unless the snapshot's manifest lists all of {@code chunks}. */
    static void requireListed(Manifest manifest, Collection<ChunkId> chunks) {
        for (ChunkId chunk : chunks) {
            if (table(manifest, chunk).isEmpty()) {
                throw FailureReason.REQUEST_INVALID.because("chunks: the snapshot has no chunk " + chunk + ".");
            }
        }
    }

    /** Returns how much memory these chunks take together; chunks that the manifest does not list take none. */
    static long bytes(Manifest manifest, Collection<ChunkId> chunks, RowMemory memory) {
        return bytesOfEach(manifest, chunks, memory).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Returns how much memory each of these chunks takes; 0 for a chunk that the manifest does not list. */
    static List<Long> bytesOfEach(Manifest manifest, Collection<ChunkId> chunks, RowMemory memory) {
        return chunks.stream()
                .map(chunk -> table(manifest, chunk)
                        .map(TableManifest::geometry)
                        .map(geometry -> memory.reservedBytes(geometry.rowBytes(), geometry.rows(chunk.index())))
                        .orElse(0L))
                .toList();
    }

    /** Returns the size of each chunk's file; leaves out chunks that the manifest does not list. */
    static LongStream fileBytes(Manifest manifest, Collection<ChunkId> chunks) {
        return chunks.stream()
                .filter(chunk -> table(manifest, chunk).isPresent())
                .mapToLong(chunk -> geometry(manifest, chunk).bytes(chunk.index()));
    }

    /** Returns the manifest's entry for a chunk, which must be listed. */
    static ChunkEntry entry(Manifest manifest, ChunkId chunk) {
        return table(manifest, chunk)
                .orElseThrow(() -> new IllegalArgumentException("chunk " + chunk + " is not listed"))
                .chunk(chunk.way(), chunk.index());
    }

    /**
     * Returns how a chunk is divided into segments when it lies in {@code memory}. The manifest must list the chunk.
     */
    static SegmentGeometry segments(Manifest manifest, ChunkId chunk, RowMemory memory) {
        return SegmentGeometry.of(geometry(manifest, chunk), memory.segmentBytes());
    }

    /** Returns how the way that a chunk belongs to is divided into chunks. The manifest must list the chunk. */
    static ChunkGeometry geometry(Manifest manifest, ChunkId chunk) {
        return table(manifest, chunk)
                .orElseThrow(() -> new IllegalArgumentException("chunk " + chunk + " is not listed"))
                .geometry();
    }

    private static Optional<TableManifest> table(Manifest manifest, ChunkId chunk) {
        return manifest.table(chunk.table())
                .filter(table -> chunk.way() < table.ways()
                        && chunk.index() < table.geometry().chunksPerWay());
    }
}

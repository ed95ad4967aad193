package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;

/**
 * The segment that a worker scans next, and the queries that need it. Each worker reuses one object for all its
 * segments.
 */
final class SegmentTask {
    private final List<ChunkScan> chunkScans = new ArrayList<>();
    private WayScan.@Nullable Chunk chunk;
    private int segment;

    void set(WayScan.Chunk newChunk, int newSegment, List<ChunkScan> newChunkScans) {
        chunk = newChunk;
        segment = newSegment;
        chunkScans.clear();
        chunkScans.addAll(newChunkScans);
    }

    /** Drops the references to the scanned chunk and its queries, so that their memory can be freed. */
    void clear() {
        chunk = null;
        chunkScans.clear();
    }

    List<ChunkScan> chunkScans() {
        return chunkScans;
    }

    SegmentGeometry geometry() {
        return present(chunk).geometry();
    }

    /** Returns the DPF tree node whose leaves are the segment's rows. */
    long node() {
        return geometry().firstNode(present(chunk).index()) + segment;
    }

    /** Returns the number of the segment's first row in its way. */
    long firstRow() {
        return node() * geometry().segmentRows();
    }

    /** Returns the segment's index in its chunk. */
    int index() {
        return segment;
    }

    /**
     * Keeps deltas from being merged into the segment's rows while they are scanned. Pass the returned stamp to
     * {@link #stopReading}.
     */
    long startReading() {
        return present(chunk)
                .epoch()
                .map(at -> at.segment(segment).startReading())
                .orElse(0L);
    }

    /** Allows deltas to be merged into the segment's rows again. */
    void stopReading(long stamp) {
        present(chunk).epoch().ifPresent(at -> at.segment(segment).stopReading(stamp));
    }

    ChunkRows rows() {
        return present(chunk).rows();
    }

    /** Returns the size of the segment's rows in bytes. */
    long bytes() {
        return Math.min(
                geometry().segmentBytes(), rows().bytes() - segment * geometry().segmentBytes());
    }

    private static <T> T present(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("no segment is taken");
        }
        return value;
    }
}

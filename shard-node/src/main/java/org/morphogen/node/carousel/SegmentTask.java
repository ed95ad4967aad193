package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;

/**
 * The segment that a worker scans next, and the queries that it is scanned for. Each worker reuses one object for all its
 * segments.
 */
final class SegmentTask {
    private final List<ChunkScan> chunkScans = new ArrayList<>();
    private WayScan.@Nullable Chunk chunk;
    private int segment;
    private int keys;
    private long takenNanos;

    void begin(WayScan.Chunk newChunk, int newSegment) {
        chunk = newChunk;
        segment = newSegment;
        keys = 0;
        chunkScans.clear();
    }

    /** Takes the segment for a query. */
    void add(ChunkScan chunkScan) {
        chunkScans.add(chunkScan);
        keys += chunkScan.way().keysPerRow();
        chunkScan.scan().take(chunkScan, segment, bytes());
    }

    /** Returns the number of keys that each row is scanned with. */
    int keys() {
        return keys;
    }

    void takenAt(long nanos) {
        takenNanos = nanos;
    }

    long takenNanos() {
        return takenNanos;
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

    /** Returns the number of the segment's chunk in its way. */
    int chunkIndex() {
        return present(chunk).index();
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
            throw new IllegalStateException("no segment is assigned");
        }
        return value;
    }
}

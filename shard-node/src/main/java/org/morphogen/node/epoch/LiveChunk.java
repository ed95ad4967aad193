package org.morphogen.node.epoch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.ChunkId;

/**
 * A chunk in memory into which deltas are merged while it is scanned. Its segments may be at different epochs; readers
 * correct the difference to the epoch that they need. Thread-safe.
 */
public final class LiveChunk {
    private final ChunkId id;
    private final ChunkMemory memory;
    private final SegmentGeometry geometry;
    private final LiveSegment[] segments;
    private final long knownFrom;
    /**
     * Keep the deltas in memory that readers of the chunk may need: the pins of the oldest epoch at which a segment may
     * be, and of the epoch that is being merged. Empty once the chunk has no reader left. Guarded by this.
     */
    private final Deque<EpochTimeline.Pin> pins = new ArrayDeque<>();

    private boolean released;

    /**
     * Creates a chunk from loaded rows. Takes over the memory, and the pin that keeps the epoch of the rows readable.
     */
    public LiveChunk(ChunkId id, ChunkMemory memory, SegmentGeometry geometry, EpochTimeline.Pin rowsEpoch) {
        this(id, memory, geometry, rowsEpoch, 0);
    }

    LiveChunk(ChunkId id, ChunkMemory memory, SegmentGeometry geometry, EpochTimeline.Pin rowsEpoch, long knownFrom) {
        this.id = id;
        this.knownFrom = knownFrom;
        this.memory = memory;
        this.geometry = geometry;
        this.segments = new LiveSegment[geometry.usedSegments(bytes())];
        for (int i = 0; i < segments.length; i++) {
            int firstRow = i * geometry.segmentRows();
            segments[i] = new LiveSegment(
                    firstRow, Math.min(memory.rows().rows(), firstRow + geometry.segmentRows()), rowsEpoch.epoch());
        }
        pins.add(rowsEpoch);
    }

    public ChunkId id() {
        return id;
    }

    public SegmentGeometry geometry() {
        return geometry;
    }

    /** Returns the size of the chunk's rows in bytes. */
    public long bytes() {
        return memory.rows().bytes();
    }

    /** Returns a lease that keeps the chunk's rows in memory for reading; empty if their memory is already freed. */
    public Optional<ChunkLease> lease() {
        return memory.lease();
    }

    /**
     * Returns the number of the oldest epoch at which this node knows the chunk's rows: deltas may have changed it before it
     * came here. 0 if it knows them at every epoch that it has.
     */
    long knownFrom() {
        return knownFrom;
    }

    public LiveSegment segment(int index) {
        return segments[index];
    }

    /** Returns the segment that contains a row of the chunk. */
    LiveSegment segmentOf(int row) {
        return segments[row / geometry.segmentRows()];
    }

    /**
     * Merges deltas into the chunk, segment by segment, until all rows are at epoch {@code to}. Takes over that pin. If
     * the rows are lost because their memory has failed, stops following the epochs.
     */
    synchronized void merge(EpochTimeline.Pin to, CrashPointListener watch) {
        Optional<ChunkLease> held = released ? Optional.empty() : memory.lease();
        if (held.isEmpty()) {
            to.close();
            return;
        }
        if (!pins.isEmpty() && pins.getLast().epoch() == to.epoch()) {
            // Retries of a failing merge must not collect pins.
            pins.removeLast().close();
        }
        pins.addLast(to);
        try (ChunkLease lease = held.get()) {
            if (lease.rows().isLost()) {
                releaseEpochs();
                return;
            }
            for (LiveSegment segment : segments) {
                if (segment.merge(this, lease.rows(), to.epoch())) {
                    watch.reached(CrashPointListener.Step.SEGMENT_MERGED);
                }
            }
        }
        while (pins.size() > 1) {
            pins.removeFirst().close();
        }
    }

    /** Returns how many segments are not at epoch {@code head} yet. */
    int segmentsBehind(KnownEpoch head) {
        int behind = 0;
        for (LiveSegment segment : segments) {
            long stamp = segment.startReading();
            behind += segment.isAtEpoch(head) ? 0 : 1;
            segment.stopReading(stamp);
        }
        return behind;
    }

    /**
     * Copies rows of the chunk as they were at an epoch.
     *
     * @param rows the chunk's rows, which the caller keeps in memory
     * @param count number of rows; {@code into} has room for them
     */
    public void read(ChunkRows rows, int firstRow, int count, KnownEpoch at, byte[] into) {
        int row = firstRow;
        while (row < firstRow + count) {
            LiveSegment segment = segmentOf(row);
            int end = Math.min(segment.endRow(), firstRow + count);
            segment.read(this, rows, row, end, at, into, (row - firstRow) * rows.rowBytes());
            row = end;
        }
    }

    /**
     * Returns whether a row may have an item with this tag at an epoch; always, if that can only be told by reading the row.
     */
    public boolean mayHave(long tag, ChunkRows rows, int row, KnownEpoch at, RowSchema schema) {
        return segmentOf(row).mayHave(tag, this, rows, row, at, schema);
    }

    /**
     * Releases the chunk's memory and the epochs that it keeps readable. Call it once, when no deltas are being merged
     * any more. While readers still hold a lease, both stay: they need the rows, and the deltas from the rows' epochs.
     */
    public synchronized void release() {
        released = true;
        memory.release(this::releaseEpochs);
    }

    private synchronized void releaseEpochs() {
        pins.forEach(EpochTimeline.Pin::close);
        pins.clear();
    }
}

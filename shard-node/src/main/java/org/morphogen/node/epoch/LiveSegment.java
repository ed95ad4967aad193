package org.morphogen.node.epoch;

import java.util.concurrent.locks.StampedLock;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.DeltaEntries;
import org.morphogen.row.RowSchema;

/**
 * A segment of a chunk in memory, and the epoch that its rows are at. Many threads may read it at once, but none while
 * a delta is being merged. Thread-safe.
 */
public final class LiveSegment {
    private final int firstRow;
    private final int endRow;
    private final StampedLock lock = new StampedLock();
    /** The epoch that the segment's rows are at; guarded by the lock. */
    private KnownEpoch rowsEpoch;

    LiveSegment(int firstRow, int endRow, KnownEpoch rowsEpoch) {
        this.firstRow = firstRow;
        this.endRow = endRow;
        this.rowsEpoch = rowsEpoch;
    }

    int endRow() {
        return endRow;
    }

    /**
     * Keeps deltas from being merged into the segment's rows while they are read. Pass the returned stamp to
     * {@link #stopReading}.
     */
    public long startReading() {
        return lock.readLock();
    }

    /** Allows deltas to be merged into the segment's rows again. */
    public void stopReading(long stamp) {
        lock.unlockRead(stamp);
    }

    /** Whether the segment's rows are at this epoch. Call between {@link #startReading} and {@link #stopReading}. */
    public boolean isAtEpoch(KnownEpoch epoch) {
        return rowsEpoch == epoch;
    }

    /**
     * Returns the differences between the segment's rows as they are now and its rows at epoch {@code from}. Call
     * between {@link #startReading} and {@link #stopReading}.
     */
    public DeltaEntries differences(LiveChunk chunk, KnownEpoch from) {
        DeltaEntries found = new DeltaEntries(firstRow, endRow);
        rowsEpoch.differences(from, chunk.id(), found::add);
        return found;
    }

    /**
     * Merges deltas into the segment's rows until they are at epoch {@code to}. Returns false if no row had to change.
     */
    boolean merge(LiveChunk chunk, ChunkRows rows, KnownEpoch to) {
        long stamp = lock.writeLock();
        try {
            DeltaEntries differences = differences(chunk, to);
            if (!differences.isEmpty()) {
                rows.xor(differences::all);
            }
            rowsEpoch = to;
            return !differences.isEmpty();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /** Returns whether a row may have an item with this tag at an epoch, as {@link LiveChunk#mayHave} does. */
    boolean mayHave(long tag, LiveChunk chunk, ChunkRows rows, int row, KnownEpoch at, RowSchema schema) {
        long stamp = startReading();
        try {
            DeltaEntries differences = new DeltaEntries(row, row + 1);
            rowsEpoch.differences(at, chunk.id(), differences::add);
            return !differences.isEmpty() || rows.mayHave(tag, row, schema);
        } finally {
            stopReading(stamp);
        }
    }

    /** Copies rows of the segment as they were at an epoch. */
    void read(LiveChunk chunk, ChunkRows rows, int from, int end, KnownEpoch at, byte[] into, int offset) {
        long stamp = startReading();
        try {
            rows.read(from, end - from, into, offset);
            correct(chunk, from, end, at, into, offset);
        } finally {
            stopReading(stamp);
        }
    }

    /** Turns rows that were copied since {@link #startReading} into those of an epoch. Call before {@link #stopReading}. */
    void correct(LiveChunk chunk, int from, int end, KnownEpoch at, byte[] copied, int offset) {
        int rowBytes = chunk.geometry().rowBytes();
        DeltaEntries differences = new DeltaEntries(from, end);
        rowsEpoch.differences(at, chunk.id(), differences::add);
        differences.all((piece, entry) -> piece.xorInto(entry, copied, offset + (piece.row(entry) - from) * rowBytes));
    }
}

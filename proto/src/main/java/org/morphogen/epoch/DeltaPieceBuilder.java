package org.morphogen.epoch;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.morphogen.snapshot.ChunkId;

/** Builds the entries of a delta for one chunk from the XOR differences of whole rows. Not thread-safe. */
public final class DeltaPieceBuilder {
    private final ChunkId chunk;
    private final int rowBytes;
    private final byte[] unchanged;
    private final ByteArrayOutputStream entries = new ByteArrayOutputStream();
    /**
     * Has room for one entry. None is longer than one with a single run: each further run has a header of 4 bytes, but
     * spares at least 8 zeros.
     */
    private final ByteBuffer entry;

    /** Starts without entries. */
    public DeltaPieceBuilder(ChunkId chunk, int rowBytes) {
        this.chunk = chunk;
        this.rowBytes = rowBytes;
        this.unchanged = new byte[rowBytes];
        this.entry = ByteBuffer.allocate(Integer.BYTES + 3 * Short.BYTES + rowBytes);
    }

    /**
     * Adds the entry of a changed row.
     *
     * @param row number of the row in the chunk, greater than those added before
     * @param difference XOR difference of the whole row, not all zero
     */
    public DeltaPieceBuilder add(int row, byte[] difference) {
        if (difference.length != rowBytes) {
            throw new IllegalArgumentException("difference: has " + difference.length + " bytes, not " + rowBytes);
        }
        entry.clear().putInt(row).putShort((short) 0);
        short runs = 0;
        int from = firstChanged(difference, 0);
        while (from < rowBytes) {
            int end = endOfRun(difference, from);
            entry.putShort((short) from).putShort((short) (end - from)).put(difference, from, end - from);
            runs++;
            from = firstChanged(difference, end);
        }
        entry.putShort(Integer.BYTES, runs);
        entries.write(entry.array(), 0, entry.position());
        return this;
    }

    /**
     * Returns the piece; fails with IllegalArgumentException if there are no entries, if rows do not ascend, or if one
     * does not change.
     */
    public DeltaPiece build() {
        return new DeltaPiece(chunk, rowBytes, entries.toByteArray());
    }

    private int firstChanged(byte[] difference, int from) {
        int zeros = Arrays.mismatch(difference, from, rowBytes, unchanged, from, rowBytes);
        return zeros < 0 ? rowBytes : from + zeros;
    }

    /** Returns the end of the run that begins at {@code from}: it ends before a gap, or before the last zeros. */
    private static int endOfRun(byte[] difference, int from) {
        int end = from;
        for (int at = from; at < difference.length && at - end < DeltaPiece.GAP_BYTES; at++) {
            if (difference[at] != 0) {
                end = at + 1;
            }
        }
        return end;
    }
}

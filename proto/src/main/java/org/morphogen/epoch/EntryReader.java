package org.morphogen.epoch;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.morphogen.snapshot.ChunkId;

/**
 * Reads the encoded entries of a delta for one chunk, and finds out where each entry begins. Accepts only the one form
 * that {@link DeltaPieceBuilder} writes, since both parties must come to the same digest for the same changes. Fails
 * with IllegalArgumentException for any other bytes. Used once.
 */
final class EntryReader {
    private final ChunkId chunk;
    private final int rowBytes;
    private final ByteBuffer entries;
    private int lastRow = -1;
    private int count;
    private long[] found = new long[16];

    EntryReader(ChunkId chunk, int rowBytes, byte[] entries) {
        this.chunk = chunk;
        this.rowBytes = rowBytes;
        this.entries = ByteBuffer.wrap(entries);
        do {
            readEntry();
        } while (this.entries.hasRemaining());
    }

    /**
     * Returns for each entry its row number, in the upper half of the long, and the position of its number of runs. So
     * the longs ascend.
     */
    long[] index() {
        return Arrays.copyOf(found, count);
    }

    private void readEntry() {
        requireBytes(Integer.BYTES + Short.BYTES);
        int row = entries.getInt();
        if (row <= lastRow) {
            throw invalid("has rows that are not in ascending order");
        }
        lastRow = row;
        add((long) row << Integer.SIZE | entries.position());
        int left = Short.toUnsignedInt(entries.getShort());
        if (left == 0) {
            throw invalid("has an entry that changes nothing");
        }
        int from = 0;
        for (; left > 0; left--) {
            from = readRun(from) + DeltaPiece.GAP_BYTES;
        }
    }

    private void add(long entry) {
        if (count == found.length) {
            found = Arrays.copyOf(found, 2 * count);
        }
        found[count++] = entry;
    }

    /** Reads a run, which may begin at byte {@code from} of the row or later; returns the row's byte that it ends at. */
    private int readRun(int from) {
        requireBytes(2 * Short.BYTES);
        int offset = Short.toUnsignedInt(entries.getShort());
        int length = Short.toUnsignedInt(entries.getShort());
        if (offset < from || offset + length > rowBytes) {
            throw invalid("has runs that are too close together or leave the row");
        }
        requireBytes(length);
        // Counts as if zeros came before the run, so that one more at its beginning is too many.
        int zeros = DeltaPiece.GAP_BYTES - 1;
        for (int i = 0; i < length && zeros < DeltaPiece.GAP_BYTES; i++) {
            zeros = entries.get() == 0 ? zeros + 1 : 0;
        }
        if (zeros > 0) {
            throw invalid("has zeros that must be left out");
        }
        return offset + length;
    }

    private void requireBytes(int bytes) {
        if (entries.remaining() < bytes) {
            throw invalid("has a truncated entry");
        }
    }

    private IllegalArgumentException invalid(String what) {
        return DeltaPiece.invalid(chunk, what);
    }
}

package org.morphogen.snapshot;

import org.morphogen.dpf.DpfDomain;

/**
 * The division of a way's rows into chunks. Every chunk has {@code chunkRows} rows, except the last, which has the
 * remaining ones. So a chunk holds the rows of all leaves below one node of the DPF tree; the last chunk may hold
 * fewer.
 *
 * @param rowBytes 16 to 4096, a multiple of 16
 * @param rowsPerWay at least 128, a multiple of 128, so that every selection bit of a leaf is used
 * @param chunkRows a power of two, at least 128; a full chunk has at most 1 GiB
 */
public record ChunkGeometry(int rowBytes, long rowsPerWay, int chunkRows) {
    /** Maximum bytes of a chunk. */
    public static final long MAX_CHUNK_BYTES = 1L << 30;

    private static final int MAX_ROW_BYTES = 4096;
    private static final long MAX_ROWS_PER_WAY = 1L << 40;

    public ChunkGeometry {
        if (rowBytes < 16 || rowBytes > MAX_ROW_BYTES || rowBytes % 16 != 0) {
            throw new IllegalArgumentException("rowBytes: " + rowBytes + " is not a multiple of 16 from 16 to 4096");
        }
        if (rowsPerWay < DpfDomain.ROWS_PER_LEAF
                || rowsPerWay > MAX_ROWS_PER_WAY
                || rowsPerWay % DpfDomain.ROWS_PER_LEAF != 0) {
            throw new IllegalArgumentException("rowsPerWay: " + rowsPerWay + " is not a multiple of 128 up to 2^40");
        }
        if (chunkRows < DpfDomain.ROWS_PER_LEAF
                || Integer.bitCount(chunkRows) != 1
                || chunkRows > largestChunkRows(rowBytes)) {
            throw new IllegalArgumentException("chunkRows: " + chunkRows + " is not a power of two from 128 to "
                    + largestChunkRows(rowBytes) + " for rows of " + rowBytes + " bytes");
        }
        if ((rowsPerWay - 1) / chunkRows >= Integer.MAX_VALUE) {
            throw new IllegalArgumentException("chunkRows: " + chunkRows + " makes too many chunks");
        }
    }

    /**
     * Returns the maximum number of rows in a chunk, for rows of this length: 2^30 / rowBytes, rounded down to a power
     * of two.
     */
    public static int largestChunkRows(int rowBytes) {
        return Integer.highestOneBit((int) (MAX_CHUNK_BYTES / rowBytes));
    }

    public int chunksPerWay() {
        return (int) ((rowsPerWay - 1) / chunkRows) + 1;
    }

    /** Returns the first row of a chunk, as a row number of the way. */
    public long firstRow(int index) {
        return (long) checkIndex(index) * chunkRows;
    }

    public int rows(int index) {
        return (int) Math.min(chunkRows, rowsPerWay - firstRow(index));
    }

    public long bytes(int index) {
        return (long) rows(index) * rowBytes;
    }

    /** Returns the domain of the DPF keys that select from one way. */
    public DpfDomain domain() {
        return new DpfDomain(rowsPerWay);
    }

    private int checkIndex(int index) {
        if (index < 0 || index >= chunksPerWay()) {
            throw new IllegalArgumentException("index: there is no chunk " + index + ", only " + chunksPerWay());
        }
        return index;
    }
}

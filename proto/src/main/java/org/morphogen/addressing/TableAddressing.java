package org.morphogen.addressing;

/**
 * Maps a key to the rows that may hold it, and to the tag that identifies its row.
 *
 * <p>The key's hash determines its row in way 0. In each other way, the key's row lies a number of rows further on,
 * wrapping round the end of the way; that offset is a hash of the tag. So a row's position and tag determine the other
 * rows of its key, without the key itself. This lets a coordinator move rows to make room for a new key. (Cuckoo
 * filters do the same with fingerprints: Fan et al., "Cuckoo Filter: Practically Better Than Bloom", 2014. Here row and
 * tag together are as good as three hashes of the key, since both offsets are independent of the first row.)
 *
 * <p>Immutable and thread-safe. The running time depends only on the key's length.
 */
public final class TableAddressing {
    /** Maximum number of rows in a way. */
    public static final long MAX_ROWS_PER_WAY = 1L << 40;

    private final TableSeeds seeds;
    private final long rowsPerWay;

    /** Creates the mapping for a table with these seeds and 1 to 2^40 rows in each way. */
    public TableAddressing(TableSeeds seeds, long rowsPerWay) {
        if (rowsPerWay < 1 || rowsPerWay > MAX_ROWS_PER_WAY) {
            throw new IllegalArgumentException("rows per way: must be 1 to 2^40, is " + rowsPerWay);
        }
        this.seeds = seeds;
        this.rowsPerWay = rowsPerWay;
    }

    public int ways() {
        return seeds.ways().size();
    }

    /** Returns the lanes of a way. */
    public Lanes lanes(int way, int lanes, int keysPerLane, int rowBytes) {
        return new Lanes(lanes, keysPerLane, seeds.ways().get(way), rowBytes);
    }

    public long rowsPerWay() {
        return rowsPerWay;
    }

    /**
     * Returns the only row of this way that may hold the key.
     *
     * @param way 0 to ways - 1
     */
    public long row(int way, byte[] key) {
        return plus(firstRow(key), offset(way, tag(key)));
    }

    /** Returns the rows that may hold the key, one in each way. */
    public long[] rows(byte[] key) {
        long firstRow = firstRow(key);
        long tag = tag(key);
        long[] rows = new long[ways()];
        for (int way = 0; way < rows.length; way++) {
            rows[way] = plus(firstRow, offset(way, tag));
        }
        return rows;
    }

    /**
     * Returns the row of {@code otherWay} that may hold the key which has this tag and may be in this row of
     * {@code way}.
     */
    public long otherRow(int way, long row, long tag, int otherWay) {
        long firstRow = plus(row, rowsPerWay - offset(way, tag));
        return plus(firstRow, offset(otherWay, tag));
    }

    private long firstRow(byte[] key) {
        return reduce(SipHash.hash(seeds.ways().getFirst(), key));
    }

    private long offset(int way, long tag) {
        return way == 0 ? 0 : reduce(SipHash.hash(seeds.ways().get(way), tag));
    }

    private long reduce(long hash) {
        return Math.unsignedMultiplyHigh(hash, rowsPerWay);
    }

    /**
     * Returns the row that lies {@code offset} rows after {@code row}, wrapping round the end of the way, without a
     * branch. Neither argument may exceed the number of rows.
     */
    private long plus(long row, long offset) {
        long past = row + offset - rowsPerWay;
        return past + (rowsPerWay & past >> 63);
    }

    /**
     * Returns the tag that identifies the key's row. It is never 0, which marks an empty row: a hash of 0 becomes 1.
     */
    public long tag(byte[] key) {
        return tagOf(SipHash.hash(seeds.tag(), key));
    }

    static long tagOf(long hash) {
        // Adds 1 if the hash is zero, without a branch.
        return hash | ((hash | -hash) >>> 63 ^ 1);
    }
}

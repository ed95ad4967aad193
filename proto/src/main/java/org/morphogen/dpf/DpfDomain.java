package org.morphogen.dpf;

/**
 * The rows of one way, of which a DPF key selects one. Each leaf of the key's tree covers 128 rows.
 *
 * @param rows rows of the way, 1 to 2^40
 */
public record DpfDomain(long rows) {
    /** Number of rows whose selection bits form one leaf of a DPF key's tree. */
    public static final int ROWS_PER_LEAF = 128;
    /** Bytes of a leaf. */
    public static final int LEAF_BYTES = 16;
    /** Maximum number of rows. */
    public static final long MAX_ROWS = 1L << 40;
    /** Depth of a DPF key's tree for the maximum number of rows. */
    public static final int MAX_DEPTH = 33;

    static final int LOG_ROWS_PER_LEAF = 7;

    public DpfDomain {
        if (rows < 1 || rows > MAX_ROWS) {
            throw new IllegalArgumentException("rows: must be 1 to 2^40, are " + rows);
        }
    }

    /**
     * Returns the number of levels below the root of a DPF key's tree: ceil(log2 rows) - 7, and 0 for up to 128 rows.
     */
    public int depth() {
        int ceilLog2 = Long.SIZE - Long.numberOfLeadingZeros(rows - 1);
        return Math.max(0, ceilLog2 - LOG_ROWS_PER_LEAF);
    }

    /** Returns the number of leaves of a DPF key's tree, 2^depth. */
    public long leaves() {
        return 1L << depth();
    }
}

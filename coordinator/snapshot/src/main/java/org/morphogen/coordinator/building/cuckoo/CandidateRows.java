package org.morphogen.coordinator.building.cuckoo;

/**
 * The rows in which each key may be placed: one candidate in each way of a cuckoo table. Keys are numbered from 0.
 * Needs 12 bytes of heap for each key. Not thread-safe while it is filled.
 */
public final class CandidateRows {
    /** Number of ways of a cuckoo table. */
    public static final int WAYS = 3;

    /** Maximum number of keys, and also of rows in a way. Both are limited by the length of a Java array. */
    public static final int MAX = Integer.MAX_VALUE - 1024;

    private final int[][] rows;
    private final int keys;
    private final int rowsPerWay;

    /**
     * Creates the candidates of {@code keys} keys. Each candidate is row 0 until {@link #set} changes it.
     *
     * @param keys 0 to {@link #MAX}
     * @param rowsPerWay 1 to {@link #MAX}
     */
    public CandidateRows(int keys, int rowsPerWay) {
        if (keys < 0 || keys > MAX || rowsPerWay < 1 || rowsPerWay > MAX) {
            throw new IllegalArgumentException("keys or rows per way: out of range");
        }
        this.rows = new int[WAYS][keys];
        this.keys = keys;
        this.rowsPerWay = rowsPerWay;
    }

    /** Sets the candidate row of a key in a way. */
    public void set(int way, int key, long row) {
        rows[way][key] = Math.toIntExact(row);
    }

    /** Returns the candidate row of a key in a way. */
    public int row(int way, int key) {
        return rows[way][key];
    }

    public int keys() {
        return keys;
    }

    public int rowsPerWay() {
        return rowsPerWay;
    }

    /**
     * Whether two keys have the same candidate rows. If so, they may be the same key, which the input contains twice.
     */
    boolean same(int one, int other) {
        return rows[0][one] == rows[0][other] && rows[1][one] == rows[1][other] && rows[2][one] == rows[2][other];
    }

    int[] ofWay(int way) {
        return rows[way];
    }
}

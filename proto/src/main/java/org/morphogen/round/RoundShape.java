package org.morphogen.round;

import org.morphogen.dpf.DpfDomain;

/**
 * The size of a round's table. Its rows lie in leaves of 128, which belong to the two ways in turns, so that the rows from
 * which a key is read are never in two leaves of one way.
 *
 * @param leavesPerWay number of leaves of each way
 */
public record RoundShape(int leavesPerWay) {
    /** Number of ways of the table. */
    public static final int WAYS = 2;

    /** There are 1.06 rows for each pair: with fewer, tables would often not exist. */
    private static final long ROWS_OF_PAIRS = 53;

    private static final long PAIRS_OF_ROWS = 12_800;

    /** Returns the size for the given number of pairs. */
    public static RoundShape of(int pairs) {
        return new RoundShape((int) Math.max(1, (ROWS_OF_PAIRS * pairs + PAIRS_OF_ROWS - 1) / PAIRS_OF_ROWS));
    }

    /** Returns the number of rows of both ways. */
    public int rows() {
        return WAYS * rowsPerWay();
    }

    public int rowsPerWay() {
        return DpfDomain.ROWS_PER_LEAF * leavesPerWay;
    }

    /** Returns the rows of a way as what a DPF key selects from. */
    public DpfDomain domain() {
        return new DpfDomain(rowsPerWay());
    }

    /** Returns the way in which a leaf lies; leaves are counted through both ways. */
    public static int way(int leaf) {
        return leaf % WAYS;
    }

    /** Returns the place of a leaf within its way. */
    public static int leafOfWay(int leaf) {
        return leaf / WAYS;
    }
}

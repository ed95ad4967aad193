package org.morphogen.coordinator.building.cuckoo;

import org.morphogen.dpf.DpfDomain;
import org.morphogen.failure.FailureReason;

/**
 * The load of a new table: its number of keys divided by its number of rows. A cuckoo table with three ways can be
 * filled up to load 0.9179; close to that, placing the keys takes longer and fails more often.
 *
 * @param value 0.50 to 0.915
 */
public record LoadFactor(double value) {
    /** The default load, 0.90. */
    public static final LoadFactor DEFAULT = new LoadFactor(0.90);

    private static final double MIN = 0.50;
    private static final double MAX = 0.915;

    public LoadFactor {
        if (!(value >= MIN && value <= MAX)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "load: " + value + " is not between " + MIN + " and " + MAX + ".");
        }
    }

    /** Returns the number of rows that each way needs for this many keys: a multiple of 128, at least 128. */
    public long rowsPerWay(long keys) {
        long rows = (long) Math.ceil(keys / (CandidateRows.WAYS * value));
        long leaves = Math.max(1, Math.ceilDiv(rows, DpfDomain.ROWS_PER_LEAF));
        return leaves * DpfDomain.ROWS_PER_LEAF;
    }
}

package org.morphogen.node.engine;

import org.morphogen.epoch.DeltaPiece;
import org.morphogen.node.memory.DeltaEntries;

/** Runs an {@link EpochCorrection} without a scan, for tests in other packages. */
public final class EpochCorrections {
    private EpochCorrections() {}

    /** Corrects the sums of all keys by the delta's entries for rows before {@code endRow}. */
    public static void apply(DeltaPiece delta, int endRow, SelectionBits selection, Accumulators sums) {
        DeltaEntries entries = new DeltaEntries(0, endRow);
        entries.add(delta);
        new EpochCorrection(entries, 0, selection.keys()).upTo(endRow, 0, selection, sums);
    }
}

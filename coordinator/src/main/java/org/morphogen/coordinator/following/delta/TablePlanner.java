package org.morphogen.coordinator.following.delta;

import java.util.List;
import org.morphogen.epoch.OverflowEntry;

/** Plans how one table changes with one block. */
@FunctionalInterface
public interface TablePlanner {
    /**
     * Returns what changes.
     *
     * @param epoch number of the epoch that the block leads to
     * @param overflow the table's entries of the overflow before the block, ascending
     * @param rows reads the table's rows as they are before the block
     */
    DeltaPlan plan(long epoch, List<OverflowEntry> overflow, RowReader rows);
}

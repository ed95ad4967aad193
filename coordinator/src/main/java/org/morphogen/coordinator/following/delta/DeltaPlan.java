package org.morphogen.coordinator.following.delta;

import java.util.List;
import org.morphogen.epoch.OverflowEntry;

/**
 * The result of a {@link DeltaPlanner}: what changes, so that all keys of a table have the values that they have after
 * the block.
 *
 * @param changes changed rows, ordered by place, with at most one change for each row; every change alters its row
 * @param overflow the keys without a row after the block, ascending
 */
public record DeltaPlan(List<RowChange> changes, List<OverflowEntry> overflow) {
    public DeltaPlan {
        changes = List.copyOf(changes);
        overflow = List.copyOf(overflow);
    }
}

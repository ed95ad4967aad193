package org.morphogen.placing;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.row.RowItem;

/**
 * The result of a {@link BinsPlanner}: how a block changes a table.
 *
 * @param differences each changed row by its position: the row before, with its seal, XOR the row after; never all zeros.
 *     Nobody may modify the arrays.
 * @param overflow the items without a row after the block, in any order
 */
public record BinsPlan(SortedMap<Long, byte[]> differences, List<LooseItem<RowItem>> overflow) {
    public BinsPlan {
        differences = Collections.unmodifiableSortedMap(new TreeMap<>(differences));
        overflow = List.copyOf(overflow);
    }
}

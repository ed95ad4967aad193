package org.morphogen.client.internal.query;

import java.util.List;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.row.RowContents;
import org.morphogen.row.RowSchema;

/**
 * What the rows of one key hold.
 *
 * @param intact whether all rows of its message had the right seals, those without the key included
 * @param misfit whether one of its rows got no key in the lanes or folds, so that contents may be missing
 * @param contents everything that carries the key's tag. Usually that is nothing or the key's value, but somebody may have
 *     searched for other keys with the same tag
 */
public record FoundItems(boolean intact, boolean misfit, List<byte[]> contents) {
    public FoundItems {
        contents = List.copyOf(contents);
    }

    /**
     * Returns the contents with this tag among a table's keys without a row.
     *
     * @param firstRow the only row of way 0 that may have the key
     */
    public static List<byte[]> in(RowSchema schema, List<OverflowEntry> overflow, long firstRow, long tag) {
        return overflow.stream()
                .filter(entry -> entry.firstRow() == firstRow && entry.tag() == tag)
                .flatMap(entry -> RowContents.in(schema, entry.row(schema), tag).stream())
                .toList();
    }

    @Override
    public String toString() {
        return "FoundItems[hidden]";
    }
}

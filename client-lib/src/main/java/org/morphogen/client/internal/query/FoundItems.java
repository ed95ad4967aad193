package org.morphogen.client.internal.query;

import java.util.List;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.Account32;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;

/**
 * What the rows of one key hold.
 *
 * @param intact whether all rows of its message had the right seals, those without the key included
 * @param misfit whether one of its rows got no key in the lanes, so that contents may be missing
 * @param contents everything that carries the key's tag. Usually that is nothing or the key's value, but somebody may have
 *     searched for other keys with the same tag
 */
public record FoundItems(boolean intact, boolean misfit, List<byte[]> contents) {
    public FoundItems {
        contents = List.copyOf(contents);
    }

    /** Returns the contents with this tag in one row. Returns none for a garbled row, which has a wrong seal too. */
    static List<byte[]> in(RowSchema schema, byte[] row, long tag) {
        return switch (schema) {
            case BinsN bins ->
                bins.items(row).orElse(List.of()).stream()
                        .filter(item -> item.tag() == tag)
                        .map(RowItem::content)
                        .toList();
            case BytesN values -> RowTag.matches(row, 0, tag) ? value(values, row) : List.of();
            case Account32 account -> List.of();
        };
    }

    /**
     * Returns the contents with this tag among a table's keys without a row.
     *
     * @param firstRow the only row of way 0 that may have the key
     */
    static List<byte[]> in(RowSchema schema, List<OverflowEntry> overflow, long firstRow, long tag) {
        return overflow.stream()
                .filter(entry -> entry.firstRow() == firstRow && entry.tag() == tag)
                .flatMap(entry -> in(schema, entry.row(schema), tag).stream())
                .toList();
    }

    private static List<byte[]> value(BytesN schema, byte[] row) {
        try {
            return List.of(schema.decode(row).bytes());
        } catch (MorphogenException e) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return "FoundItems[hidden]";
    }
}

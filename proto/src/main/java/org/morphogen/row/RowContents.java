package org.morphogen.row;

import java.util.List;
import org.morphogen.failure.MorphogenException;

/** Finds what a row holds under a tag. */
public final class RowContents {
    private RowContents() {}

    /** Returns the contents with this tag in one row. Returns none for a garbled row, which has a wrong seal too. */
    public static List<byte[]> in(RowSchema schema, byte[] row, long tag) {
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

    private static List<byte[]> value(BytesN schema, byte[] row) {
        try {
            return List.of(schema.decode(row).bytes());
        } catch (MorphogenException e) {
            return List.of();
        }
    }
}

package org.morphogen.coordinator.building.readback;

import java.util.Arrays;
import java.util.List;
import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.Account32;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;

/** Reads what rows hold under a tag. Stateless. */
final class SnapshotRowReader {
    private final RowSchema schema;

    SnapshotRowReader(RowSchema schema) {
        this.schema = schema;
    }

    /**
     * Returns the items of a row: several, or the row's only value, or nothing if the row is empty.
     *
     * @throws MorphogenException for bytes that are no such row
     */
    List<RowItem> items(byte[] rows, int offset) {
        if (schema.isEmpty(rows, offset)) {
            return List.of();
        }
        byte[] row = Arrays.copyOfRange(rows, offset, offset + schema.rowBytes());
        return switch (schema) {
            case BinsN bins -> bins.decode(row).items();
            case BytesN bytes ->
                List.of(new RowItem(RowTag.read(row, 0), bytes.decode(row).bytes()));
            case Account32 account -> {
                account.decode(row);
                yield List.of(new RowItem(RowTag.read(row, 0), RowContent.of(account, row)));
            }
        };
    }
}

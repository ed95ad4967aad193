package org.morphogen.coordinator.building.table;

import java.util.Arrays;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;

/** What records keep of a row: the bytes between tag and seal, without the last zeros. */
public final class RowContent {
    /** Takes the place of the tag, which is known only once the hash seeds are. */
    private static final long ANY_TAG = 1;

    private RowContent() {}

    /** Returns the content of the row that has this value. */
    public static byte[] ofValue(BytesN schema, byte[] value) {
        byte[] row = new byte[schema.rowBytes()];
        schema.encode(ANY_TAG, value, row, 0);
        return of(schema, row);
    }

    /** Returns the value of which {@link #ofValue} has made this content. */
    public static byte[] value(BytesN schema, byte[] content) {
        byte[] row = new byte[schema.rowBytes()];
        schema.encode(ANY_TAG, new byte[0], row, 0);
        System.arraycopy(content, 0, row, RowTag.BYTES, content.length);
        return schema.decode(row).bytes();
    }

    /** Returns the content of an encoded row. */
    public static byte[] of(RowSchema schema, byte[] row) {
        int end = schema.rowBytes() - schema.sealBytes();
        while (end > RowTag.BYTES && row[end - 1] == 0) {
            end--;
        }
        return Arrays.copyOfRange(row, RowTag.BYTES, end);
    }
}

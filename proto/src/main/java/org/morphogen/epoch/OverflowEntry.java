package org.morphogen.epoch;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.TableManifest;

/**
 * What a table holds under a key that has found no row. Like a row, an entry names its key only by the row that the key
 * has in way 0 and by its tag. Ordered by table, row, tag and content, all as unsigned numbers. Public data; immutable.
 *
 * <p>As bytes, an entry is: length of the table's name (1 byte) | name | row in way 0 (8 bytes, big endian) | tag (8,
 * little endian, as in rows) | length of the content (2, big endian) | content.
 */
public final class OverflowEntry implements Comparable<OverflowEntry> {
    private static final int MAX_CONTENT_BYTES = 0xffff;
    private static final int FIXED_BYTES = 1 + Long.BYTES + RowTag.BYTES + Short.BYTES;

    private static final Comparator<OverflowEntry> ORDER = Comparator.comparing(OverflowEntry::table)
            .thenComparingLong(OverflowEntry::firstRow)
            .thenComparing(OverflowEntry::tag, Long::compareUnsigned)
            .thenComparing(entry -> entry.content, Arrays::compareUnsigned);

    private final String table;
    private final long firstRow;
    private final long tag;
    private final byte[] content;

    /**
     * Creates an entry with a copy of the content. Fails with IllegalArgumentException for impossible values.
     *
     * @param firstRow the key's row in way 0
     * @param content what the table would hold: the row's bytes between tag and seal, or the content of an item; or the
     *     value alone, for a key that no row may hold
     */
    public OverflowEntry(String table, long firstRow, long tag, byte[] content) {
        if (!TableManifest.isName(table)) {
            throw new IllegalArgumentException("overflow: an entry names no valid table");
        }
        if (firstRow < 0 || firstRow >= TableAddressing.MAX_ROWS_PER_WAY || tag == 0) {
            throw new IllegalArgumentException("overflow: an entry has an impossible row or tag");
        }
        if (content.length > MAX_CONTENT_BYTES) {
            throw new IllegalArgumentException("overflow: an entry has more than " + MAX_CONTENT_BYTES + " bytes");
        }
        this.table = table;
        this.firstRow = firstRow;
        this.tag = tag;
        this.content = content.clone();
    }

    /** Returns the entry for a row that has found no place in a table with one value a row. */
    public static OverflowEntry of(String table, long firstRow, RowSchema schema, byte[] row) {
        byte[] content = Arrays.copyOfRange(row, RowTag.BYTES, schema.rowBytes() - schema.sealBytes());
        return new OverflowEntry(table, firstRow, RowTag.read(row, 0), content);
    }

    /**
     * Returns whether the entry waits for a row. If not, no row may ever hold its key: clients look for the key in the
     * overflow alone.
     */
    public boolean isWaiting(RowSchema schema) {
        return schema instanceof BinsN || content.length == schema.rowBytes() - schema.sealBytes() - RowTag.BYTES;
    }

    /**
     * Returns the row that the key would have to itself, with zeros in place of the seal. Fails with
     * IllegalArgumentException if the content is none that a table of this schema holds.
     */
    public byte[] row(RowSchema schema) {
        byte[] row = new byte[schema.rowBytes()];
        if (schema instanceof BinsN bins && RowItem.OVERHEAD_BYTES + content.length <= bins.itemBytes()) {
            bins.encode(List.of(new RowItem(tag, content)), row, 0);
        } else if (isWaiting(schema) && !(schema instanceof BinsN)) {
            RowTag.write(tag, row, 0);
            System.arraycopy(content, 0, row, RowTag.BYTES, content.length);
        } else if (schema instanceof BytesN bytes && content.length <= bytes.capacityBytes()) {
            bytes.encode(tag, content, row, 0);
        } else {
            throw new IllegalArgumentException("overflow: an entry is not a valid row of " + schema.name());
        }
        return row;
    }

    /**
     * Checks that the entry can be one of this table's; returns this object, or fails with IllegalArgumentException.
     */
    public OverflowEntry within(TableManifest inTable) {
        if (firstRow >= inTable.rowsPerWay()) {
            throw new IllegalArgumentException("overflow: an entry has a row past the end of its way");
        }
        row(inTable.rowSchema());
        return this;
    }

    public String table() {
        return table;
    }

    /** Returns the row in way 0 that the key may have. */
    public long firstRow() {
        return firstRow;
    }

    public long tag() {
        return tag;
    }

    /** Returns a copy of the content. */
    public byte[] content() {
        return content.clone();
    }

    /** Returns the length of the entry as bytes. */
    int encodedBytes() {
        return FIXED_BYTES + table.length() + content.length;
    }

    void encode(ByteBuffer out) {
        out.put((byte) table.length())
                .put(table.getBytes(StandardCharsets.US_ASCII))
                .putLong(firstRow)
                .putLong(Long.reverseBytes(tag))
                .putShort((short) content.length)
                .put(content);
    }

    /** Reads an entry; fails with IllegalArgumentException or BufferUnderflowException if there is none. */
    static OverflowEntry decode(ByteBuffer in) {
        String table = new String(bytes(in, Byte.toUnsignedInt(in.get())), StandardCharsets.US_ASCII);
        long firstRow = in.getLong();
        long tag = Long.reverseBytes(in.getLong());
        return new OverflowEntry(table, firstRow, tag, bytes(in, Short.toUnsignedInt(in.getShort())));
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    @Override
    public int compareTo(OverflowEntry other) {
        return ORDER.compare(this, other);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OverflowEntry that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(tag);
    }

    @Override
    public String toString() {
        return "OverflowEntry[" + table + ", " + content.length + " bytes]";
    }
}

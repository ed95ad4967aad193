package org.morphogen.row;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/**
 * The schema of rows of N bytes that hold several items: for each item 8 bytes for the tag, 2 for the content's length
 * and the content; then zeros, and the {@link Seal}. Items are in ascending order, so a row's bytes follow from its
 * items.
 *
 * @param rowBytes N: a multiple of 16, 32 to 4096
 */
public record BinsN(int rowBytes) implements RowSchema {
    /** Bytes of the shortest row. */
    public static final int MIN_ROW_BYTES = 32;
    /** Bytes of the longest row. */
    public static final int MAX_ROW_BYTES = BytesN.MAX_ROW_BYTES;

    private static final VarHandle TAG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LENGTH = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    public BinsN {
        if (rowBytes < MIN_ROW_BYTES || rowBytes > MAX_ROW_BYTES || rowBytes % 16 != 0) {
            throw FailureReason.REQUEST_INVALID.because(
                    "schema: the N of bins-N must be 32 to 4096 in steps of 16, not " + rowBytes);
        }
    }

    @Override
    public String name() {
        return "bins-" + rowBytes;
    }

    @Override
    public int minKeyBytes() {
        return 1;
    }

    @Override
    public int maxKeyBytes() {
        return BytesN.MAX_KEY_BYTES;
    }

    /** Returns how many bytes of items a row holds: all but its seal. */
    public int itemBytes() {
        return rowBytes - Seal.BYTES;
    }

    /** Returns how many more bytes of items fit into a row that holds these. */
    public int freeBytes(Collection<? extends TaggedItem> items) {
        int free = itemBytes();
        for (TaggedItem item : items) {
            free -= item.bytes();
        }
        return free;
    }

    /**
     * Writes a row's items, in any order, and zeros up to the seal. The bytes of the seal stay as they are.
     *
     * @throws org.morphogen.failure.MorphogenException REQUEST_INVALID if the items do not fit into a row
     */
    public void encode(Collection<RowItem> items, byte[] row, int offset) {
        if (freeBytes(items) < 0) {
            throw FailureReason.REQUEST_INVALID.because("items: do not fit into a row of " + name());
        }
        Arrays.fill(row, offset, offset + itemBytes(), (byte) 0);
        int at = offset;
        List<RowItem> ascending = new ArrayList<>(items);
        ascending.sort(null);
        for (RowItem item : ascending) {
            TAG.set(row, at, item.tag());
            LENGTH.set(row, at + RowTag.BYTES, (short) (item.bytes() - RowItem.OVERHEAD_BYTES));
            item.writeContent(row, at + RowItem.OVERHEAD_BYTES);
            at += item.bytes();
        }
    }

    /**
     * Reads a row's items in their order; none if the row is empty. Does not check the seal. Returns empty for bytes
     * that no honest party could have written: a wrong length, items that reach into the seal or are out of order, or
     * anything but zeros after them.
     *
     * @param row exactly {@link #rowBytes} bytes
     */
    public Optional<List<RowItem>> items(byte[] row) {
        if (row.length != rowBytes) {
            return Optional.empty();
        }
        List<RowItem> items = new ArrayList<>();
        int at = 0;
        while (at + RowItem.OVERHEAD_BYTES <= itemBytes() && RowTag.read(row, at) != 0) {
            int contentAt = at + RowItem.OVERHEAD_BYTES;
            int end = contentAt + Short.toUnsignedInt((short) LENGTH.get(row, at + RowTag.BYTES));
            if (end > itemBytes()) {
                return Optional.empty();
            }
            RowItem item = new RowItem(RowTag.read(row, at), row, contentAt, end);
            if (!items.isEmpty() && items.getLast().compareTo(item) > 0) {
                return Optional.empty();
            }
            items.add(item);
            at = end;
        }
        return RowFields.allZero(row, at, itemBytes() - at) ? Optional.of(List.copyOf(items)) : Optional.empty();
    }

    /** Reads the tag and the length of one item after another. */
    @Override
    public boolean has(long tag, RowPart row) {
        byte[] head = new byte[RowItem.OVERHEAD_BYTES];
        int at = 0;
        while (at + head.length <= itemBytes()) {
            row.read(at, head);
            long found = RowTag.read(head, 0);
            if (found == tag || found == 0) {
                return found == tag;
            }
            at += head.length + Short.toUnsignedInt((short) LENGTH.get(head, RowTag.BYTES));
        }
        return false;
    }

    @Override
    public RowItems decode(byte[] row) {
        return items(row)
                .filter(items -> !items.isEmpty())
                .map(RowItems::new)
                .orElseThrow(() -> RowFields.misbehaves("items", "are not valid for a row of " + name()));
    }
}

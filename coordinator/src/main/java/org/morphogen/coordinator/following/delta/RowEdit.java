package org.morphogen.coordinator.following.delta;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import org.morphogen.row.RowSchema;

/**
 * What a block does to one key of a table: it inserts, updates or deletes the key. Immutable if its {@link Change} is.
 */
public final class RowEdit {
    private final byte[] key;
    private final Change change;
    /** Whether a row with the key's tag is the key's; empty if the tag alone decides. */
    private final Optional<Predicate<byte[]>> recognition;

    /** Creates the edit of a key that is recognised by its tag. Copies {@code key}. */
    public RowEdit(byte[] key, Change change) {
        this(key, change, Optional.empty());
    }

    private RowEdit(byte[] key, Change change, Optional<Predicate<byte[]>> recognition) {
        this.key = key.clone();
        this.change = change;
        this.recognition = recognition;
    }

    /**
     * Creates the edit of a key that is recognised by the whole content of its row. Anybody can search for two keys that
     * have the same tag and rows, so this is for tables where one key in the place of another would do harm.
     *
     * @param before the key's row before the block; empty if the table does not have the key
     * @param after the key's row after the block; empty to delete the key
     */
    public static RowEdit ofContent(RowSchema schema, byte[] key, Optional<byte[]> before, Optional<byte[]> after) {
        int bytes = schema.rowBytes() - schema.sealBytes();
        return new RowEdit(
                key,
                _ -> after,
                Optional.of(row -> before.filter(known -> Arrays.equals(known, 0, bytes, row, 0, bytes))
                        .isPresent()));
    }

    /** Returns a copy of the key. */
    public byte[] key() {
        return key.clone();
    }

    Optional<byte[]> wanted(Optional<byte[]> current) {
        return change.wanted(current);
    }

    /** Returns whether a row from before the block, which has the key's tag, is the key's. */
    boolean isAbout(byte[] row) {
        return recognition.isEmpty() || recognition.get().test(row);
    }

    boolean isByTagAlone() {
        return recognition.isEmpty();
    }

    /**
     * Computes the row that a key must have after the block. The result must be the same on every machine; otherwise
     * the parties' matrices would differ.
     */
    @FunctionalInterface
    public interface Change {
        /**
         * Returns the key's new row, beginning with the key's tag; empty to delete the key. The row's seal is written
         * later.
         *
         * @param current a copy of the key's row before the block, with any seal; empty if the table does not have the
         *     key
         */
        Optional<byte[]> wanted(Optional<byte[]> current);
    }
}

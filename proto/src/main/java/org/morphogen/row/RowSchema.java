package org.morphogen.row;

import java.util.regex.Matcher;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * The layout of a table's rows. Every row starts with an 8-byte tag, little endian; all other integers are big endian.
 * Every row ends with a {@link Seal}, which covers its place too. So rows are encoded without seals, and get them where
 * they are placed. A row is empty if all bytes before its seal are zero, and no key has tag 0. All schemas are immutable
 * and thread-safe.
 *
 * <p>Messages of decoding failures never contain a value: a row is the answer to a private query.
 */
public sealed interface RowSchema permits Account32, BytesN, BinsN {
    /** Returns the schema's name in manifests and settings, e.g. {@code account-32}. */
    String name();

    /** Returns the length of a row in bytes, a multiple of 16. */
    int rowBytes();

    /** Returns the length in bytes of the seal at the end of each row. */
    default int sealBytes() {
        return Seal.BYTES;
    }

    /** Returns the length in bytes of the shortest key that a table of this schema accepts. */
    int minKeyBytes();

    /** Returns the length in bytes of the longest key that a table of this schema accepts. */
    int maxKeyBytes();

    /**
     * Decodes the value in a row, which must not be empty. Does not check the seal.
     *
     * @param row exactly {@link #rowBytes} bytes
     * @throws MorphogenException PARTY_MISBEHAVES naming a field that no honest party could have written
     */
    RowValue decode(byte[] row);

    /** Returns a new instance that writes and checks the seals of this schema's rows. */
    default Seal seal() {
        return new Seal(sealBytes());
    }

    /**
     * Returns whether the row that lies in {@code rows} from {@code offset} on is empty. Takes the same time for every
     * row.
     */
    default boolean isEmpty(byte[] rows, int offset) {
        return RowFields.allZero(rows, offset, rowBytes() - sealBytes());
    }

    /**
     * Returns whether a row has an item with this tag, which is not 0. Reads only what it needs to know that, and does not
     * check whether the row is valid.
     */
    default boolean has(long tag, RowPart row) {
        byte[] first = new byte[RowTag.BYTES];
        row.read(0, first);
        return RowTag.read(first, 0) == tag;
    }

    /** Returns whether a row has an item with this tag, as {@link #has(long, RowPart)} does. */
    default boolean has(long tag, byte[] row) {
        return has(tag, (from, into) -> System.arraycopy(row, from, into, 0, into.length));
    }

    /** Reads parts of a row. */
    @FunctionalInterface
    interface RowPart {
        /** Fills an array with the row's bytes from {@code from} on. */
        void read(int from, byte[] into);
    }

    /**
     * Checks that a key's length is valid for this schema.
     *
     * @throws MorphogenException REQUEST_INVALID for any other length
     */
    default void checkKey(byte[] key) {
        if (key.length < minKeyBytes() || key.length > maxKeyBytes()) {
            String allowed =
                    minKeyBytes() == maxKeyBytes() ? "" + minKeyBytes() : minKeyBytes() + " to " + maxKeyBytes();
            throw FailureReason.REQUEST_INVALID.because(
                    "key: " + name() + " takes " + allowed + " bytes, not " + key.length);
        }
    }

    /**
     * Returns the row schema of that name.
     *
     * @throws MorphogenException REQUEST_INVALID for an unknown name
     */
    static RowSchema parse(String name) {
        return switch (name) {
            case Account32.NAME -> new Account32();
            default -> parseWithWidth(name);
        };
    }

    private static RowSchema parseWithWidth(String name) {
        Matcher widened = RowFields.NAME_WITH_WIDTH.matcher(name);
        if (!widened.matches()) {
            throw FailureReason.REQUEST_INVALID.because("schema: no such schema; use account-32, bytes-N or bins-N,"
                    + " where N is 32 to 4096 in steps of 16");
        }
        int rowBytes = Integer.parseInt(widened.group(2));
        return widened.group(1).equals("bins") ? new BinsN(rowBytes) : new BytesN(rowBytes);
    }
}

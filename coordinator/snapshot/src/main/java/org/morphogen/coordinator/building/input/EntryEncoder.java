package org.morphogen.coordinator.building.input;

import java.math.BigInteger;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieKind;

/** Converts an entry of the input to a key and the bytes of its row. Not thread-safe. */
final class EntryEncoder {
    /** Takes the place of the row's tag, a hash of the key that can only be computed once the hash seeds are chosen. */
    private static final long ANY_TAG = 1;

    private static final int NONCE_BITS = 47;

    private final RowSchema schema;
    private final byte[] row;

    /** Creates an encoder for rows of this schema. */
    EntryEncoder(RowSchema schema) {
        this.schema = schema;
        this.row = new byte[schema.rowBytes()];
    }

    /**
     * Encodes an entry: returns its key, and leaves its row in {@link #row}. Fails with REQUEST_INVALID if a field is
     * invalid; the message begins with the field's name.
     */
    byte[] encode(EntryFields fields) {
        return switch (schema) {
            case Account32 account -> {
                BigInteger balance = FieldParser.number(fields, Column.BALANCE);
                account.encode(ANY_TAG, new BasicAccount(balance, nonce(fields), hasCode(fields)), row, 0);
                yield TrieKind.ofEthereum()
                        .accountKey(FieldParser.checkedAddress(fields))
                        .bytes();
            }
            case BytesN bytes -> {
                byte[] key = FieldParser.bytes(fields, Column.KEY);
                schema.checkKey(key);
                bytes.encode(ANY_TAG, FieldParser.bytes(fields, Column.VALUE), row, 0);
                yield key;
            }
            case BinsN _ ->
                throw FailureReason.SETTINGS_INVALID.because(
                        "schema: " + schema.name() + " is reserved for" + " state tables.");
        };
    }

    /** Returns the row of the entry that was encoded last. Its tag, the first 8 bytes, is only a placeholder. */
    byte[] row() {
        return row;
    }

    private static long nonce(EntryFields fields) {
        if (fields.text(Column.NONCE).isEmpty()) {
            return 0;
        }
        BigInteger nonce = FieldParser.number(fields, Column.NONCE);
        if (nonce.bitLength() > NONCE_BITS) {
            throw FieldParser.invalid(Column.NONCE, "must be below 2^" + NONCE_BITS);
        }
        return nonce.longValue();
    }

    private static boolean hasCode(EntryFields fields) {
        // geth gives zeros for an absent account.
        return !fields.text(Column.CODE_HASH).isEmpty()
                && !List.of(AccountLeaf.NO_CODE, Bytes32.ZERO).contains(FieldParser.hash(fields, Column.CODE_HASH));
    }
}

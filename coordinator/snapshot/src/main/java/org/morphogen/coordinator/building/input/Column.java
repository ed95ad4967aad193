package org.morphogen.coordinator.building.input;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.morphogen.runtime.text.FieldNames;

/** A column of a table's input, such as the balance in a list of accounts. */
public enum Column {
    /** The address of an account: 20 bytes in hex. */
    ADDRESS("address"),
    /** The balance of an account in wei. */
    BALANCE("balance"),
    /** The nonce of an account, a number below 2^64. */
    NONCE("nonce"),
    /** The hash of an account's code: 32 bytes in hex. Rows only say whether there is code. */
    CODE_HASH("code_hash"),
    /** The number of a storage slot: 32 bytes in hex; leading zeros may be left out after 0x. */
    SLOT("slot"),
    /** The word in a storage slot, written like {@link #SLOT}; in a table of plain bytes, the value of a key in hex. */
    VALUE("value"),
    /** The key of an entry in a table of plain bytes, in hex. */
    KEY("key"),

    /** The code of an account in a genesis file, in hex. */
    CODE("code");

    private final String text;

    Column(String text) {
        this.text = text;
    }

    /** Returns the name of the column in CSV headers and JSON objects. */
    public String text() {
        return text;
    }

    /** Whether JSON input may contain this column's values as numbers. Values of all other columns must be text. */
    boolean isNumber() {
        return this == BALANCE || this == NONCE;
    }

    /** Returns the column with this name in the input, if there is one. */
    static Optional<Column> named(String text) {
        return Arrays.stream(values())
                .filter(c -> c.text.equals(text))
                .findFirst()
                .or(() -> Arrays.stream(values())
                        .filter(c -> FieldNames.normal(c.text).equals(FieldNames.normal(text)))
                        .findFirst());
    }

    static String list(Iterable<Column> columns) {
        return StreamSupport.stream(columns.spliterator(), false)
                .map(Column::text)
                .collect(Collectors.joining(", "));
    }
}

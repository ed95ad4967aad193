package org.morphogen.coordinator.building.input;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.morphogen.row.Account32;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;
import org.morphogen.transport.http.PrintableText;

/**
 * The columns that the input of a table may have.
 *
 * @param required columns that every entry must have
 * @param optional columns that entries may leave out: an account then has nonce 0, or no code
 */
public record Columns(Set<Column> required, Set<Column> optional) {
    private static final Columns ACCOUNT =
            new Columns(EnumSet.of(Column.ADDRESS, Column.BALANCE), EnumSet.of(Column.NONCE, Column.CODE_HASH));
    private static final Columns BYTES =
            new Columns(EnumSet.of(Column.KEY, Column.VALUE), EnumSet.noneOf(Column.class));

    public Columns {
        required = Set.copyOf(required);
        optional = Set.copyOf(optional);
    }

    /** Returns the input columns of a table with this schema. */
    public static Columns of(RowSchema schema) {
        return switch (schema) {
            case Account32 _ -> ACCOUNT;
            case BytesN _, BinsN _ -> BYTES;
        };
    }

    /** Returns the column with this name, if the table's input may have it. */
    Optional<Column> column(String name) {
        return Column.named(name).filter(c -> required.contains(c) || optional.contains(c));
    }

    /** Returns the error message for a field of the input whose name is none of these columns. */
    String unknown(String name) {
        return "'" + PrintableText.of(name) + "' is not one of " + this;
    }

    /** Returns the columns' names for error messages, in a fixed order. */
    @Override
    public String toString() {
        EnumSet<Column> all = EnumSet.copyOf(required);
        all.addAll(optional);
        return Column.list(all);
    }
}

package org.morphogen.coordinator.building;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.RowSchema;

/**
 * Describes a table to build: its name, the format of its rows, and the input for it.
 *
 * @param name 1 to 32 lower-case letters, digits and dashes, beginning with a letter
 * @param schema the format of the rows
 */
public record TablePlan(String name, RowSchema schema, TableInput input, InputFormat format, boolean mayBeEmpty) {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    public TablePlan {
        if (!NAME.matcher(name).matches()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "table: a name must be 1 to 32 lower-case letters, digits and dashes and begin with a letter.");
        }
    }

    public TablePlan(String name, RowSchema schema, TableInput input, InputFormat format) {
        this(name, schema, input, format, true);
    }

    /**
     * Creates the plan of a table that is built from a file. The file's extension determines the input format; fails
     * with SETTINGS_INVALID if the extension is unknown.
     */
    public static TablePlan of(String name, RowSchema schema, Path file) {
        TableInput input = TableInput.file(file);
        return new TablePlan(name, schema, input, InputFormat.guess(input.name()));
    }
}

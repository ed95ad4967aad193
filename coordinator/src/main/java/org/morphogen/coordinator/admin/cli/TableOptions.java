package org.morphogen.coordinator.admin.cli;

import java.nio.file.Path;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.row.Account32;
import org.morphogen.row.RowSchema;
import picocli.CommandLine.Option;

/**
 * The options of {@code morphogen snapshot build} that describe one table. Users repeat them for each further table.
 */
final class TableOptions {
    @Option(
            names = "--table",
            required = true,
            paramLabel = "NAME",
            description = "Name of a table; begins the options of each table.")
    private String name = "";

    @Option(
            names = "--schema",
            paramLabel = "SCHEMA",
            defaultValue = Account32.NAME,
            description = "account-32 or bytes-N. Default: ${DEFAULT-VALUE}.")
    private String schema = Account32.NAME;

    @Option(
            names = "--input",
            required = true,
            paramLabel = "FILE",
            description = "Input file of the table; may be compressed with gzip.")
    private Path input = Path.of("");

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "csv (.csv) or jsonl (.jsonl, .ndjson). Default: by file name.")
    private String format = "";

    @Option(names = "--allow-empty", description = "Build the table even if its input has no entry.")
    private boolean allowEmpty;

    /**
     * Returns the plan of the table that these options describe; fails with SETTINGS_INVALID if one of them is invalid.
     */
    TablePlan plan() {
        TableInput file = TableInput.file(input);
        InputFormat inputFormat = format.isEmpty() ? InputFormat.guess(file.name()) : InputFormat.named(format);
        return new TablePlan(name, OptionCheck.of(() -> RowSchema.parse(schema)), file, inputFormat, allowEmpty);
    }
}

package org.morphogen.coordinator.building;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.building.input.InputErrors;
import org.morphogen.coordinator.building.input.LineNumbers;
import org.morphogen.coordinator.building.input.ReadTable;
import org.morphogen.coordinator.building.input.TableInputReader;
import org.morphogen.coordinator.building.journal.BuildJournal;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.state.BuildFiles;
import org.morphogen.coordinator.building.table.DuplicateKeys;
import org.morphogen.snapshot.SourceInfo;

/** Reads the input of custom tables. Each table that was read is kept if the build stops. */
record OwnTableStage(List<TablePlan> tables, BuildFiles files, BuildJournal journal, BuildListener listener) {
    /** Reads all tables, as far as that is not done, and returns what the manifest says of their input. */
    List<SourceInfo> read() throws IOException {
        InputErrors errors = new InputErrors();
        for (TablePlan table : tables) {
            if (source(table).isEmpty()) {
                long bytes = table.input().bytes();
                ReadTable read = TableInputReader.read(
                        table.input(),
                        table.format(),
                        table.schema(),
                        files.records(table.name()),
                        lines(table),
                        errors,
                        done -> listener.progress(table.name(), Stage.READING, done, bytes));
                if (errors.isEmpty() && read.keys() == 0 && !table.mayBeEmpty()) {
                    errors.add(table.input().name(), "has no entries. To build an empty table, add --allow-empty");
                }
                if (errors.isEmpty()) {
                    journal.done(
                            step(table),
                            new SourceInfo(table.name(), table.format().text(), read.sha256()));
                }
            }
        }
        errors.failIfAny();
        return tables.stream().map(table -> source(table).orElseThrow()).toList();
    }

    private Optional<SourceInfo> source(TablePlan table) {
        return journal.find(step(table), SourceInfo.class);
    }

    private static String step(TablePlan table) {
        return "input " + table.name();
    }

    private LineNumbers lines(TablePlan table) {
        return new LineNumbers(files.folder().resolve(table.name() + ".lines"));
    }

    /** Returns an object that reports keys which a table has twice by the lines of the input. */
    DuplicateKeys duplicates(TablePlan table) {
        InputErrors errors = new InputErrors();
        LineNumbers lines = lines(table);
        return new DuplicateKeys() {
            @Override
            public void found(long earlier, long later, byte[] key) {
                errors.add(
                        table.input().name(),
                        lines.line(later),
                        lines.address(later)
                                        .map(address -> "address " + address)
                                        .orElse("key 0x" + HexFormat.of().formatHex(key))
                                + " already appears on line " + lines.line(earlier));
            }

            @Override
            public void failIfAny() {
                errors.failIfAny();
            }
        };
    }
}

package org.morphogen.coordinator.building.input;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.row.RowSchema;
import org.morphogen.runtime.text.BadText;

/** Records what a reader finds: entries as {@code line: column=text ...} and errors as {@code line! reason}. */
final class RecordedEntries implements EntryHandler {
    private final List<String> found = new ArrayList<>();

    static List<String> of(TableEntryReader reader, String schema, String input) throws IOException {
        RecordedEntries recorded = new RecordedEntries();
        byte[] bytes = input.getBytes(StandardCharsets.UTF_8);
        try {
            reader.read(new ByteArrayInputStream(bytes), Columns.of(RowSchema.parse(schema)), recorded);
        } catch (BadText e) {
            recorded.error(e.line(), e.reason());
        }
        return recorded.found;
    }

    @Override
    public void entry(long line, EntryFields fields) {
        StringBuilder text = new StringBuilder().append(line).append(':');
        for (Column column : Column.values()) {
            if (fields.has(column)) {
                text.append(' ').append(column.text()).append('=').append(fields.text(column));
            }
        }
        found.add(text.toString());
    }

    @Override
    public void error(long line, String reason) {
        found.add(line + "! " + reason);
    }
}

package org.morphogen.coordinator.building.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.runtime.text.CsvColumns;
import org.morphogen.runtime.text.CsvTable;

/** Reads a table's input as CSV. A header names the columns, in any order. */
record CsvReader() implements TableEntryReader {
    @Override
    public void read(InputStream in, Columns columns, EntryHandler target) throws IOException {
        CsvTable table = CsvTable.open(
                in, new CsvColumns(names(columns.required()), names(columns.optional()), CsvColumns.HEX_KEY));
        Map<Column, Integer> places = new EnumMap<>(Column.class);
        for (Column column : Column.values()) {
            int place = table.header().place(column.text());
            if (place >= 0 && columns.column(column.text()).isPresent()) {
                places.put(column, place);
            }
        }
        EntryFields fields = new EntryFields();
        while (table.advance()) {
            Optional<String> misfit = table.misfit();
            if (misfit.isPresent()) {
                target.error(table.line(), misfit.get());
            } else {
                fields.clear();
                places.forEach(
                        (column, place) -> fields.set(column, table.cell(place).strip()));
                target.entry(table.line(), fields);
            }
        }
    }

    /** In alphabetical order, the key's column comes first in both schemas. */
    private static List<String> names(Set<Column> columns) {
        return columns.stream().map(Column::text).sorted().toList();
    }
}

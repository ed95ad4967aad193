package org.morphogen.coordinator.building.input;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import org.morphogen.runtime.text.TextReader;
import org.morphogen.transport.http.PrintableText;

/**
 * Reads a table's input with one JSON object on each line. Its fields have the same names as the columns of a CSV file.
 * Blank lines are skipped.
 */
record JsonLinesReader() implements TableEntryReader {
    @Override
    public void read(InputStream in, Columns columns, EntryHandler target) throws IOException {
        BufferedReader lines = TextReader.open(in);
        EntryFields fields = new EntryFields();
        long number = 1;
        for (String line; (line = lines.readLine()) != null; number++) {
            if (!line.isBlank()) {
                String problem = parse(line, columns, fields);
                if (problem.isEmpty()) {
                    target.entry(number, fields);
                } else {
                    target.error(number, problem);
                }
            }
        }
    }

    /** Reads a line into {@code fields}; returns what is wrong with the line, or an empty text. */
    private static String parse(String line, Columns columns, EntryFields fields) throws IOException {
        fields.clear();
        try (JsonParser parser = JsonFieldReader.JSON.createParser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return "is not a JSON object";
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                var column = columns.column(name);
                parser.nextToken();
                String problem =
                        column.isEmpty() ? columns.unknown(name) : JsonFieldReader.set(fields, column.get(), parser);
                if (!problem.isEmpty()) {
                    return problem;
                }
            }
            return parser.nextToken() == null ? "" : "has more than one JSON object";
        } catch (JacksonException e) {
            return "is not JSON: " + PrintableText.of(e.getOriginalMessage());
        }
    }
}

package org.morphogen.coordinator.building.input;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import org.morphogen.server.ethereum.PrintableText;

/**
 * Reads a table's input with one JSON object on each line. Its fields have the same names as the columns of a CSV file.
 * Blank lines are skipped.
 */
record JsonLinesReader() implements TableEntryReader {
    @Override
    public void read(InputStream in, Columns columns, EntryHandler target) throws IOException {
        BoundedLineReader lines = new BoundedLineReader(in);
        EntryFields fields = new EntryFields();
        while (lines.advance()) {
            if (lines.isTooLong()) {
                target.error(lines.number(), "is longer than " + BoundedLineReader.MAX_LINE_BYTES + " bytes");
            } else if (!lines.isBlank()) {
                String problem = parse(lines, columns, fields);
                if (problem.isEmpty()) {
                    target.entry(lines.number(), fields);
                } else {
                    target.error(lines.number(), problem);
                }
            }
        }
    }

    /** Reads the current line into {@code fields}; returns what is wrong with the line, or an empty text. */
    private static String parse(BoundedLineReader lines, Columns columns, EntryFields fields) throws IOException {
        fields.clear();
        try (JsonParser parser = JsonFieldReader.JSON.createParser(lines.bytes(), 0, lines.length())) {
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
        } catch (CharConversionException e) {
            return "is not JSON: " + PrintableText.of(e.getMessage());
        }
    }
}

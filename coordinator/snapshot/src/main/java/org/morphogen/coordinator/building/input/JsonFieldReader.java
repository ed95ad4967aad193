package org.morphogen.coordinator.building.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import org.morphogen.runtime.text.TextReader;

/** Reads the fields of input entries from JSON. */
final class JsonFieldReader {
    /**
     * Creates the parsers for JSON input. A string may be as long as a line in the other input formats; all other
     * limits are Jackson's defaults.
     */
    static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(TextReader.MAX_LINE_CHARS)
                    .build())
            // Disables Jackson's cache of field names: in a genesis file every address is a field name, so the cache
            // would fill with millions of unique names.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private JsonFieldReader() {}

    /**
     * Sets a field of an entry to the parser's current value.
     *
     * @return what is wrong with the value; empty if it is valid
     */
    static String set(EntryFields fields, Column column, JsonParser parser) throws IOException {
        boolean text = parser.currentToken() == JsonToken.VALUE_STRING;
        boolean number = column.isNumber() && parser.currentToken() == JsonToken.VALUE_NUMBER_INT;
        if (!text && !number) {
            parser.skipChildren();
            return column.text() + ": is not " + (column.isNumber() ? "a string or an integer" : "a string");
        }
        return fields.set(column, parser.getText().strip()) ? "" : column.text() + ": appears twice";
    }
}

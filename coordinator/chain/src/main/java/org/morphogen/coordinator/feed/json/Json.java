package org.morphogen.coordinator.feed.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.transport.http.MeteredInputStream;

/** Helps to read JSON token by token: goes through objects and arrays, and fails if a value has the wrong type. */
public final class Json {
    /**
     * Maximum number of accounts and storage slots, or of other entries, that are read for one block. Some twenty times
     * as many as in the largest blocks; protects the heap from hostile replies.
     */
    public static final int MAX_ENTRIES = 1 << 20;

    /** Maximum length of a JSON string: twice the hex digits of the largest block access list at 200 million gas. */
    private static final int MAX_STRING = 1 << 25;

    private static final int MAX_TEXTS = 256;

    public static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxStringLength(MAX_STRING).build())
            // Disables Jackson's cache of field names. In a diff every address is a field name, and few of them occur
            // again.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private Json() {}

    /**
     * Reads the value of a JSON field. The parser is at the value's first token, and must be at its last one
     * afterwards.
     */
    public interface FieldReader {
        void read(String name) throws IOException;
    }

    /**
     * Reads an element of a JSON array. The parser is at the element's first token, and must be at its last one
     * afterwards.
     */
    public interface ElementReader {
        void read() throws IOException;
    }

    /** Reads the parser's current JSON object, and calls {@code fields} for each of its fields. */
    public static void object(String path, JsonParser parser, FieldReader fields) throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new InvalidJsonException(path + ": is not a JSON object");
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            fields.read(name);
        }
    }

    /** Reads the parser's current JSON array, and calls {@code elements} for each of its elements. */
    public static void array(String path, JsonParser parser, ElementReader elements) throws IOException {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            throw new InvalidJsonException(path + ": is not a JSON array");
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.read();
        }
    }

    /** Returns the parser's current JSON string. */
    public static String text(String path, JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw new InvalidJsonException(path + ": is not a string");
        }
        return parser.getText();
    }

    /** Returns those fields of the parser's current JSON object whose values are text. */
    public static Map<String, String> texts(String path, JsonParser parser) throws IOException {
        Map<String, String> texts = new HashMap<>();
        object(path, parser, name -> {
            if (parser.currentToken() == JsonToken.VALUE_STRING && texts.size() < MAX_TEXTS) {
                texts.put(name, parser.getText());
            }
            parser.skipChildren();
        });
        return texts;
    }

    /**
     * Fails if a JSON field occurs twice.
     *
     * @param before whether the field has been read before
     */
    public static void once(String path, boolean before) throws InvalidJsonException {
        if (before) {
            throw new InvalidJsonException(path + ": appears twice");
        }
    }

    /** Returns a stream that fails once more than {@code limit} bytes have been read. */
    public static InputStream bounded(InputStream in, long limit) {
        return new MeteredInputStream(in, bytes -> {
            if (bytes > limit) {
                throw new InvalidJsonException("reply: is longer than " + limit + " bytes");
            }
        });
    }
}

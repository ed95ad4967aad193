package org.morphogen.settings;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;

/** A value as it was typed, where YAML makes something else of it: {@code 010} is 8 there, and {@code off} is false. */
final class TypedText extends TextNode {
    private static final long serialVersionUID = 1;

    private final String converted;

    private TypedText(String typed, String converted) {
        super(typed);
        this.converted = converted;
    }

    /** Returns the tree with the texts as typed. The parser stands at the first token of what the tree was made of. */
    static JsonNode restore(JsonNode tree, JsonParser parser) throws IOException {
        if (tree instanceof ObjectNode object) {
            for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
                parser.nextToken();
                object.set(key, restore(object.required(key), parser));
            }
        } else if (tree instanceof ArrayNode array) {
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                array.set(i, restore(array.required(i), parser));
            }
        } else if (tree.isNumber() || tree.isBoolean()) {
            return new TypedText(parser.getText(), tree.asText());
        }
        return tree;
    }

    /** Returns what YAML makes of a value. */
    static String converted(JsonNode value) {
        return value instanceof TypedText text ? text.converted : value.asText();
    }
}

package org.morphogen.gateway.contracts;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.morphogen.gateway.rpc.BoundedJson;

/**
 * Parses contract addresses from JSON: a Token List (tokenlists.org), an array of tokens or addresses, or an object
 * keyed by address.
 */
final class JsonList {
    private static final int MAX_TOKENS = 1_000_000;
    private static final Pattern BEGINNING = Pattern.compile("\\s*+[\\[{]");

    private JsonList() {}

    static boolean begins(String text) {
        return BEGINNING.matcher(text).lookingAt();
    }

    static void read(String text, ListEntries entries) {
        List<JsonNode> tokens = tokensOf(parse(text, entries), entries);
        for (int i = 0; i < tokens.size(); i++) {
            JsonNode token = tokens.get(i);
            entries.add(
                    "entry " + (i + 1),
                    field(token, ListEntries.ADDRESS_FIELDS)
                            .orElseGet(() -> token.asText().strip()),
                    field(token, ListEntries.CHAIN_FIELDS));
        }
    }

    private static JsonNode parse(String text, ListEntries entries) {
        try {
            return BoundedJson.mapper(MAX_TOKENS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text);
        } catch (StreamConstraintsException e) {
            throw entries.refusal("has more JSON, or deeper, than is read. Keep only the addresses.");
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            String why = "is not valid JSON. If it is cut off, download it again; comments and last commas must go.";
            throw at == null ? entries.refusal(why) : entries.refusal("line " + at.getLineNr(), why);
        }
    }

    private static List<JsonNode> tokensOf(JsonNode list, ListEntries entries) {
        JsonNode tokens = list.has("tokens") ? list.path("tokens") : list;
        if (tokens.isArray()) {
            return tokens.valueStream().toList();
        }
        if (namesOf(tokens).stream().noneMatch(ListEntries::isAddress)) {
            throw entries.refusal(
                    "is no Token List, since it has no array 'tokens'. If it is a server's error, download"
                            + " the list again.");
        }
        return tokens.propertyStream().map(JsonList::tokenOf).toList();
    }

    private static JsonNode tokenOf(Map.Entry<String, JsonNode> keyed) {
        return field(keyed.getValue(), ListEntries.ADDRESS_FIELDS).isPresent()
                ? keyed.getValue()
                : TextNode.valueOf(keyed.getKey());
    }

    private static Optional<String> field(JsonNode token, List<String> fields) {
        List<String> names = namesOf(token);
        return ListEntries.find(fields, names)
                .map(place -> token.path(names.get(place)).asText().strip());
    }

    private static List<String> namesOf(JsonNode object) {
        return object.propertyStream().map(Map.Entry::getKey).toList();
    }
}

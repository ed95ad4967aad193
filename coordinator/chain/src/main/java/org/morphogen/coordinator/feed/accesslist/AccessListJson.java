package org.morphogen.coordinator.feed.accesslist;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.rlp.Rlp;

/**
 * Encodes the answer to {@code eth_getBlockAccessList} as the RLP that the header commits to. Empty lists and the leading
 * zeros of words may be missing. Used once.
 */
final class AccessListJson {
    private final JsonParser parser;
    private int entries;

    private AccessListJson(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads the JSON value at which the parser is, and returns its RLP. */
    private interface Item {
        byte[] read() throws IOException;
    }

    /**
     * A field of a JSON object, and an item of its RLP list.
     *
     * @param absent the item if the field is missing; empty if it must be there
     */
    private record Field(String name, Item item, Optional<ByteString> absent) {}

    /** @param parser is at the list's first token, and afterwards at its last */
    static ByteString toRlp(JsonParser parser) throws IOException {
        AccessListJson list = new AccessListJson(parser);
        return ByteString.copyFrom(list.array("accounts", list::account));
    }

    private byte[] account() throws IOException {
        return object(
                required("address", this::bytes),
                list(
                        "storageChanges",
                        () -> object(
                                required("key", this::number), list("changes", () -> change("value", this::number)))),
                list("storageReads", this::number),
                list("balanceChanges", () -> change("value", this::number)),
                list("nonceChanges", () -> change("value", this::number)),
                list("codeChanges", () -> change("code", this::bytes)));
    }

    private byte[] change(String name, Item value) throws IOException {
        return object(required("index", this::number), required(name, value));
    }

    private static Field required(String name, Item item) {
        return new Field(name, item, Optional.empty());
    }

    private Field list(String name, Item element) {
        return new Field(name, () -> array(name, element), Optional.of(ByteString.copyFrom(Rlp.list())));
    }

    private byte[] object(Field... fields) throws IOException {
        Map<String, byte[]> read = new HashMap<>();
        Json.object("accessList", parser, name -> {
            Optional<Field> field =
                    Arrays.stream(fields).filter(one -> one.name().equals(name)).findFirst();
            if (field.isEmpty() || parser.currentToken() == JsonToken.VALUE_NULL) {
                parser.skipChildren();
            } else {
                read.put(name, field.get().item().read());
            }
        });
        List<byte[]> items = new ArrayList<>();
        for (Field field : fields) {
            items.add(Optional.ofNullable(read.get(field.name()))
                    .or(() -> field.absent().map(ByteString::toByteArray))
                    .orElseThrow(() -> new InvalidJsonException("accessList: an entry lacks " + field.name())));
        }
        return Rlp.list(items.toArray(byte[][]::new));
    }

    private byte[] array(String name, Item element) throws IOException {
        List<byte[]> items = new ArrayList<>();
        Json.array("accessList." + name, parser, () -> {
            if (++entries > Json.MAX_ENTRIES) {
                throw new InvalidJsonException("accessList: more than " + Json.MAX_ENTRIES + " entries");
            }
            items.add(element.read());
        });
        return Rlp.list(items.toArray(byte[][]::new));
    }

    private byte[] number() throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                ? Rlp.number(parser.getBigIntegerValue().toByteArray())
                : Rlp.number(JsonHex.word("accessList", Json.text("accessList", parser))
                        .bytes());
    }

    private byte[] bytes() throws IOException {
        return Rlp.string(JsonHex.bytes("accessList", Json.text("accessList", parser)));
    }
}

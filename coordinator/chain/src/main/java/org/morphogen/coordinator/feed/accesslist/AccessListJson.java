package org.morphogen.coordinator.feed.accesslist;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.rlp.Rlp;

/**
 * Encodes the answer to {@code eth_getBlockAccessList} as the RLP that the header commits to. Empty lists and the leading
 * zeros of words may be missing. Fields may have the names of execution-apis or those of geth; the header's hash decides
 * whether a list was read right. Used once.
 */
final class AccessListJson {
    private final JsonParser parser;
    private int entries;

    private AccessListJson(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads the parser's current JSON value, and returns its RLP. */
    private interface Item {
        byte[] read() throws IOException;
    }

    /**
     * A field of a JSON object, and an item of its RLP list.
     *
     * @param names all that clients call the field
     * @param absent the item if the field is missing; empty if it must be there
     */
    private record Field(List<String> names, Item item, Optional<ByteString> absent) {}

    /** @param parser is at the list's first token, and afterwards at its last */
    static ByteString toRlp(JsonParser parser) throws IOException {
        AccessListJson list = new AccessListJson(parser);
        return ByteString.copyFrom(list.array("accounts", list::account));
    }

    private byte[] account() throws IOException {
        return object(
                required(this::bytes, "address"),
                list(this::slot, "storageChanges"),
                list(this::number, "storageReads"),
                list(() -> change(this::number, "value", "postBalance"), "balanceChanges"),
                list(() -> change(this::number, "value", "postNonce"), "nonceChanges"),
                list(() -> change(this::bytes, "code", "newCode"), "codeChanges"));
    }

    private byte[] slot() throws IOException {
        return object(
                required(this::number, "key", "slot"),
                list(() -> change(this::number, "value", "postValue"), "changes", "slotChanges"));
    }

    private byte[] change(Item value, String... names) throws IOException {
        return object(required(this::number, "index", "blockAccessIndex"), required(value, names));
    }

    private static Field required(Item item, String... names) {
        return new Field(List.of(names), item, Optional.empty());
    }

    private Field list(Item element, String... names) {
        return new Field(List.of(names), () -> array(names[0], element), Optional.of(ByteString.copyFrom(Rlp.list())));
    }

    private byte[] object(Field... fields) throws IOException {
        IdentityHashMap<Field, byte[]> read = new IdentityHashMap<>();
        Json.object("accessList", parser, name -> {
            Optional<Field> field = Arrays.stream(fields)
                    .filter(one -> one.names().contains(name))
                    .findFirst();
            if (field.isEmpty() || parser.currentToken() == JsonToken.VALUE_NULL) {
                parser.skipChildren();
            } else {
                read.put(field.get(), field.get().item().read());
            }
        });
        List<byte[]> items = new ArrayList<>();
        for (Field field : fields) {
            items.add(Optional.ofNullable(read.get(field))
                    .or(() -> field.absent().map(ByteString::toByteArray))
                    .orElseThrow(() -> new InvalidJsonException(
                            "accessList: an entry lacks " + String.join(" or ", field.names()))));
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

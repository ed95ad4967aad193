package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.RlpException;

/** Compares the encoding of change lists with a file of vectors, byte for byte. */
class ChangeListVectorsTest {
    private static final HexFormat HEX = HexFormat.of();

    static Stream<Named<JsonNode>> lists() throws IOException {
        return part("lists");
    }

    static Stream<Named<JsonNode>> malformed() throws IOException {
        return part("malformed");
    }

    @ParameterizedTest
    @MethodSource("lists")
    void aListHasOneEncodingAndItsDigest(JsonNode vector) {
        byte[] rlp = HEX.parseHex(vector.required("rlp").asText());
        SortedMap<ChangeList.Key, Optional<ChangeList.Account>> accounts = new TreeMap<>();
        vector.required("accounts").forEach(entry -> accounts.put(key(entry), account(entry)));
        ChangeList list = new ChangeList(hash(vector, "blockHash").orElseThrow(), accounts);

        assertThat(HEX.formatHex(list.encode())).isEqualTo(HEX.formatHex(rlp));
        assertThat(ChangeList.decode(rlp)).isEqualTo(list);
        assertThat(hash(vector, "digest")).contains(Keccak256.of(rlp));
    }

    @ParameterizedTest
    @MethodSource("malformed")
    void otherBytesAreRefused(JsonNode vector) {
        byte[] rlp = HEX.parseHex(vector.required("rlp").asText());

        assertThatThrownBy(() -> ChangeList.decode(rlp)).isInstanceOf(RlpException.class);
    }

    private static Optional<ChangeList.Account> account(JsonNode entry) {
        if (entry.required("gone").asBoolean()) {
            return Optional.empty();
        }
        SortedMap<ChangeList.Key, Bytes32> slots = new TreeMap<>();
        entry.required("slots")
                .forEach(slot -> slots.put(key(slot), hash(slot, "word").orElseThrow()));
        return Optional.of(new ChangeList.Account(
                Long.parseLong(entry.required("nonce").asText()),
                new BigInteger(entry.required("balance").asText()),
                hash(entry, "storageRoot"),
                hash(entry, "codeHash"),
                slots));
    }

    private static ChangeList.Key key(JsonNode leaf) {
        Bytes32 path = Keccak256.of(HEX.parseHex(
                leaf.required(leaf.has("address") ? "address" : "slot").asText()));
        assertThat(leaf.required("key").asText()).isEqualTo(path.hex().substring(0, 40));
        return ChangeList.Key.of(path);
    }

    private static Optional<Bytes32> hash(JsonNode object, String name) {
        return Optional.of(object.required(name)).filter(JsonNode::isTextual).map(hex -> Bytes32.parse(hex.asText()));
    }

    private static Stream<Named<JsonNode>> part(String name) throws IOException {
        try (InputStream in = ChangeListVectorsTest.class.getResourceAsStream("/vectors/change-lists.json")) {
            return new ObjectMapper()
                    .readTree(in)
                    .required(name)
                    .valueStream()
                    .map(vector -> Named.of(vector.required("name").asText(), vector));
        }
    }
}

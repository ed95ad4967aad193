package org.morphogen.trie;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;

/** Reads a file of trie vectors. */
final class TrieVectors {
    /** System property with another file of vectors; a relative path starts from proto/. */
    static final String FILE_PROPERTY = "trie.vectors";

    private static final String RESOURCE = "/vectors/trie-vectors.json";
    private static final HexFormat HEX = HexFormat.of();

    private TrieVectors() {}

    /** A trie with all its pieces, by their keys in hex. */
    record BuiltVector(
            String name,
            TrieId trie,
            int limit,
            SortedMap<String, byte[]> leaves,
            Bytes32 root,
            Map<String, String> branches,
            Map<String, String> groups,
            List<ProofVector> proofs) {
        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * What a trie says about a key; {@code group} is the group's prefix length in nibbles, -1 if no group is needed.
     */
    record ProofVector(String why, Bytes32 key, int group, Optional<String> value, List<String> nodes) {}

    /** Changes to a trie, one set after another. */
    record EditsVector(TrieId trie, int limit, List<RoundVector> rounds) {}

    /** One set of changes, and the trie after it. */
    record RoundVector(Map<String, Optional<byte[]>> changes, Bytes32 root, int branches, int groups, String digest) {}

    /** An account's value in the trie and in pieces. */
    record PackingVector(String value, String stored) {}

    /** Returns a part of the file. */
    static JsonNode part(String name) {
        try (InputStream in = open()) {
            return new ObjectMapper().readTree(in).required(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<BuiltVector> tries() {
        return elements(part("tries")).map(TrieVectors::readTrie).toList();
    }

    static EditsVector edits() {
        JsonNode edits = part("edits");
        return new EditsVector(
                trie(edits),
                edits.required("limit").asInt(),
                elements(edits.required("rounds")).map(TrieVectors::readRound).toList());
    }

    static List<PackingVector> packing() {
        return elements(part("packing"))
                .map(node -> new PackingVector(text(node, "value"), text(node, "stored")))
                .toList();
    }

    private static InputStream open() throws IOException {
        String file = System.getProperty(FILE_PROPERTY);
        if (file != null) {
            return Files.newInputStream(Path.of(file).toAbsolutePath());
        }
        InputStream resource = TrieVectors.class.getResourceAsStream(RESOURCE);
        if (resource == null) {
            throw new IOException("no resource " + RESOURCE);
        }
        return resource;
    }

    private static BuiltVector readTrie(JsonNode node) {
        SortedMap<String, byte[]> leaves = new TreeMap<>();
        node.required("leaves")
                .forEach(leaf -> leaves.put(
                        leaf.get(0).asText(), HEX.parseHex(leaf.get(1).asText())));
        return new BuiltVector(
                text(node, "name"),
                trie(node),
                node.required("limit").asInt(),
                leaves,
                Bytes32.parse(text(node, "root")),
                strings(node.required("branches")),
                strings(node.required("groups")),
                elements(node.required("proofs")).map(TrieVectors::readProof).toList());
    }

    private static ProofVector readProof(JsonNode node) {
        return new ProofVector(
                text(node, "why"),
                Bytes32.parse(text(node, "key")),
                node.required("group").asInt(),
                Optional.of(node.required("value")).filter(JsonNode::isTextual).map(JsonNode::asText),
                elements(node.required("nodes")).map(JsonNode::asText).toList());
    }

    private static RoundVector readRound(JsonNode node) {
        Map<String, Optional<byte[]>> changes = new TreeMap<>();
        for (JsonNode change : node.required("changes")) {
            Optional<byte[]> value =
                    Optional.of(change.get(1)).filter(JsonNode::isTextual).map(text -> HEX.parseHex(text.asText()));
            changes.put(change.get(0).asText(), value);
        }
        return new RoundVector(
                changes,
                Bytes32.parse(text(node, "root")),
                node.required("branches").asInt(),
                node.required("groups").asInt(),
                text(node, "digest"));
    }

    private static TrieId trie(JsonNode node) {
        String contract = text(node, "trie");
        return contract.isEmpty() ? TrieId.WORLD : TrieId.storageOf(Bytes32.parse(contract));
    }

    private static Map<String, String> strings(JsonNode object) {
        Map<String, String> strings = new TreeMap<>();
        object.properties()
                .forEach(field -> strings.put(field.getKey(), field.getValue().asText()));
        return strings;
    }

    private static String text(JsonNode node, String field) {
        return node.required(field).asText();
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        return elements.stream();
    }
}

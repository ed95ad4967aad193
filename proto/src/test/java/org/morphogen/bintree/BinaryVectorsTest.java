package org.morphogen.bintree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.proof.ProofVerifier;

/** The vectors' root is geth's. Their pieces and proofs come from a second implementation of the specification. */
class BinaryVectorsTest {
    private static final HexFormat HEX = HexFormat.of();

    private final JsonNode vectors;
    private final Map<PieceId, List<byte[]>> pieces = new HashMap<>();
    private final Bytes32 root;

    BinaryVectorsTest() throws IOException {
        vectors = new ObjectMapper()
                .readTree(Path.of("src/test/resources/vectors/binary-tree.json").toFile());
        Map<Prefix, Leaf> leaves = new TreeMap<>();
        BiConsumer<Prefix, Bytes32> add = (key, value) -> leaves.put(key, new Leaf(key, value));
        for (JsonNode account : vectors.get("accounts")) {
            Bytes32 address = word(account.get("address"));
            byte[] code = HEX.parseHex(account.get("code").asText());
            AccountHeader header = AccountHeader.EMPTY
                    .withCode(code)
                    .with(
                            account.get("nonce").asLong(),
                            new BigInteger(account.get("balance").asText()));
            Streams.forEachPair(TreeKeys.account(address).stream(), header.values().stream(), add);
            TreeKeys.chunks(code).forEach(chunk -> add.accept(chunk.path(), chunk.value()));
            account.get("storage")
                    .forEachEntry((slot, value) -> add.accept(TreeKeys.slot(address, word(slot)), word(value)));
        }
        root = TreeCutter.cut(
                leaves.values().stream()
                        .filter(leaf -> !leaf.value().equals(Bytes32.ZERO))
                        .iterator(),
                (id, piece) -> pieces.put(id, List.of(piece.bytes())));
    }

    private static Bytes32 word(JsonNode hex) {
        return word(hex.asText());
    }

    private static Bytes32 word(String hex) {
        return Bytes32.parse(Strings.padStart(hex, 64, '0'));
    }

    private static List<Prefix> keys(JsonNode proof) {
        Bytes32 address = word(proof.get("address"));
        return proof.has("slot") ? List.of(TreeKeys.slot(address, word(proof.get("slot")))) : TreeKeys.account(address);
    }

    private static List<byte[]> nodes(JsonNode proof) {
        return proof.get("nodes")
                .valueStream()
                .map(node -> HEX.parseHex(node.asText()))
                .toList();
    }

    @Test
    void theAccountsGiveTheRootAndThePieces() {
        assertThat(root).isEqualTo(word(vectors.get("root")));
        assertThat(pieces.entrySet())
                .map(piece -> (piece.getKey().isBranch() ? "branch " : "group ")
                        + HEX.formatHex(piece.getKey().bytes()) + " "
                        + HEX.formatHex(piece.getValue().getFirst()))
                .containsExactlyInAnyOrderElementsOf(vectors.get("pieces")
                        .valueStream()
                        .map(piece -> piece.get("shape").asText() + " "
                                + piece.get("key").asText() + " "
                                + piece.get("bytes").asText())
                        .toList());
    }

    @Test
    void theBranchesAndOneMorePieceGiveTheProof() {
        for (JsonNode proof : vectors.get("proofs")) {
            List<Prefix> keys = keys(proof);
            Map<PieceId, List<byte[]>> found = new HashMap<>();
            for (Prefix prefix : Iterables.concat(
                    List.of(Prefix.EMPTY), Zone.of(keys.getFirst()).prefixesOf(keys.getFirst(), 8))) {
                // Another key's item may have the same tag.
                PieceId id = new PieceId(prefix, true);
                found.put(
                        id,
                        Stream.concat(Stream.of(new byte[] {2, 0}), pieces.getOrDefault(id, List.of()).stream())
                                .toList());
            }
            TreeProver prover = new TreeProver(root, id -> found.getOrDefault(id, List.of()));
            prover.missingPiece(keys.getFirst()).ifPresent(last -> found.put(last, pieces.get(last)));

            assertThat(prover.proof(keys)).containsExactlyElementsOf(nodes(proof));
            assertThat(TreeProof.verify(root, keys, nodes(proof)))
                    .isEqualTo(proof.get("values")
                            .valueStream()
                            .map(BinaryVectorsTest::word)
                            .toList());
        }
    }

    @Test
    void anyChangeToAProofIsRefused() {
        for (JsonNode proof : vectors.get("proofs")) {
            List<byte[]> nodes = nodes(proof);
            for (int i = 0; i < nodes.size(); i++) {
                byte[] node = nodes.get(i);
                for (int at = 0; at < node.length; at++) {
                    node[at] ^= (byte) (1 << at % 8);
                    requireRefusal(keys(proof), nodes);
                    node[at] ^= (byte) (1 << at % 8);
                }
                requireRefusal(keys(proof), nodes.subList(0, i));
                List<byte[]> repeated = new ArrayList<>(nodes);
                repeated.add(i, node);
                requireRefusal(keys(proof), repeated);
            }
        }
    }

    @Test
    void anotherKeysProofShowsNoFalseAbsence() {
        for (JsonNode present : vectors.get("proofs")) {
            for (JsonNode other : vectors.get("proofs")) {
                boolean isPresent = present.get("values")
                        .valueStream()
                        .anyMatch(value -> !word(value).equals(Bytes32.ZERO));
                if (isPresent && !other.get("nodes").equals(present.get("nodes"))) {
                    requireRefusal(keys(present), nodes(other));
                }
            }
        }
    }

    @Test
    void aDamagedPieceGivesTheRightProofOrOneThatIsRefused() {
        Random random = new Random(8297);
        for (JsonNode proof : vectors.get("proofs")) {
            for (int attempt = 0; attempt < 40; attempt++) {
                TreeProver prover = new TreeProver(
                        root,
                        id -> pieces.getOrDefault(id, List.of()).stream()
                                .flatMap(sound -> Stream.of(damaged(sound, random), sound))
                                .toList());
                List<byte[]> nodes = prover.proof(keys(proof));

                if (!Arrays.deepEquals(nodes.toArray(), nodes(proof).toArray())) {
                    requireRefusal(keys(proof), nodes);
                }
            }
        }
    }

    private static byte[] damaged(byte[] piece, Random random) {
        byte[] damaged = Arrays.copyOf(piece, random.nextBoolean() ? piece.length : 1 + random.nextInt(piece.length));
        damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
        return damaged;
    }

    private void requireRefusal(List<Prefix> keys, List<byte[]> nodes) {
        assertThatThrownBy(() -> TreeProof.verify(root, keys, nodes))
                .hasMessage(ProofVerifier.invalid().getMessage());
    }
}

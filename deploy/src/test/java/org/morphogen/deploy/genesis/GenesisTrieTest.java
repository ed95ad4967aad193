package org.morphogen.deploy.genesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * Cuts the real accounts of Ethereum's first block into pieces and compares them with the vectors. Use
 * {@code -Dtrie.vectors=FILE} to test another file of the same format; a relative path starts from deploy/.
 */
class GenesisTrieTest {
    private static final Path VECTORS =
            Path.of(System.getProperty("trie.vectors", "../proto/src/test/resources/vectors/trie-vectors.json"));
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void accountsHaveThePiecesOfTheVectors() throws IOException {
        JsonNode genesis = new ObjectMapper().readTree(VECTORS.toFile()).required("genesis");
        SortedMap<byte[], byte[]> leaves = leaves();
        assertThat(leaves).hasSize(genesis.required("accounts").asInt());
        assertThat(genesis.required("byLimit").properties()).isNotEmpty();
        for (Map.Entry<String, JsonNode> limit : genesis.required("byLimit").properties()) {
            SortedMap<byte[], byte[]> branches = new TreeMap<>(Arrays::compareUnsigned);
            SortedMap<byte[], byte[]> groups = new TreeMap<>(Arrays::compareUnsigned);
            TrieBuilder builder = new TrieBuilder(
                    TrieKind.ofEthereum(),
                    TrieId.WORLD,
                    Integer.parseInt(limit.getKey()),
                    (key, piece) -> (key.shape() == PieceKey.Shape.BRANCH ? branches : groups).put(key.bytes(), piece));
            leaves.forEach(builder::add);
            BuiltTrie built = builder.finish();

            JsonNode expected = limit.getValue();
            assertThat(built.root().hex()).isEqualTo(genesis.required("root").asText());
            assertThat(branches).hasSize(expected.required("branches").asInt());
            assertThat(groups).hasSize(expected.required("groups").asInt());
            assertThat(groups.values().stream().mapToInt(group -> group.length).sum())
                    .isEqualTo(expected.required("groupBytes").asInt());
            assertThat(digest(branches, groups))
                    .isEqualTo(expected.required("digest").asText());
        }
    }

    private static SortedMap<byte[], byte[]> leaves() throws IOException {
        TrieKind kind = TrieKind.ofEthereum();
        SortedMap<byte[], byte[]> leaves = new TreeMap<>(Arrays::compareUnsigned);
        Genesis.balances().forEach((address, balance) -> {
            Bytes32 key = kind.accountKey(HEX.parseHex(address.substring(2)));
            leaves.put(key.bytes(), new AccountLeaf(0, balance, AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE).stored());
        });
        return leaves;
    }

    private static String digest(SortedMap<byte[], byte[]> branches, SortedMap<byte[], byte[]> groups) {
        MessageDigest sha256 = Sha256.digest();
        for (SortedMap<byte[], byte[]> table : List.of(branches, groups)) {
            table.forEach((key, piece) -> {
                sha256.update(ByteBuffer.allocate(4).putInt(key.length).array());
                sha256.update(key);
                sha256.update(ByteBuffer.allocate(4).putInt(piece.length).array());
                sha256.update(piece);
            });
        }
        return HEX.formatHex(sha256.digest());
    }
}

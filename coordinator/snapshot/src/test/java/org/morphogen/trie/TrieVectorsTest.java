package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.TrieVectors.BuiltVector;
import org.morphogen.trie.TrieVectors.EditsVector;
import org.morphogen.trie.TrieVectors.PackingVector;
import org.morphogen.trie.TrieVectors.ProofVector;
import org.morphogen.trie.TrieVectors.RoundVector;
import org.morphogen.trie.proof.ProofVerifier;

/**
 * Compares pieces, edits and proofs with a file of vectors, byte for byte. Use {@code -Dtrie.vectors=FILE} to test
 * another file of the same format. GenesisTrieTest in deploy/ checks the part about Ethereum's first block.
 */
class TrieVectorsTest {
    private static final HexFormat HEX = HexFormat.of();

    static List<BuiltVector> tries() {
        return nonEmpty(TrieVectors.tries());
    }

    static List<PackingVector> packing() {
        return nonEmpty(TrieVectors.packing());
    }

    @ParameterizedTest
    @MethodSource("packing")
    void accountsArePackedAndUnpacked(PackingVector vector) {
        byte[] value = HEX.parseHex(vector.value());
        byte[] stored = HEX.parseHex(vector.stored());
        byte[] unpacked = new byte[StoredValue.MAX_BYTES];
        int end = StoredValue.writeTrieValue(stored, 0, stored.length, unpacked, 0);

        assertThat(HEX.formatHex(AccountLeaf.ofTrieValue(value).stored())).isEqualTo(vector.stored());
        assertThat(HEX.formatHex(AccountLeaf.ofStored(stored).trieValue())).isEqualTo(vector.value());
        assertThat(HEX.formatHex(unpacked, 0, end)).isEqualTo(vector.value());
    }

    @ParameterizedTest
    @MethodSource("tries")
    void leavesGiveThePiecesAndTheRoot(BuiltVector vector) {
        Pieces pieces = new Pieces();
        TrieBuilder builder = new TrieBuilder(TrieKind.ofEthereum(), vector.trie(), vector.limit(), pieces);
        vector.leaves().forEach((key, value) -> builder.add(HEX.parseHex(key), value));

        BuiltTrie built = builder.finish();

        assertThat(hex(pieces.branches())).isEqualTo(vector.branches());
        assertThat(hex(pieces.groups())).isEqualTo(vector.groups());
        assertThat(built.root()).isEqualTo(vector.root());
        assertThat(built.counts().leaves()).isEqualTo(vector.leaves().size());
        assertThat(built.counts().branches()).isEqualTo(vector.branches().size());
        assertThat(built.counts().groups()).isEqualTo(vector.groups().size());
    }

    @ParameterizedTest
    @MethodSource("tries")
    void piecesGiveTheProofs(BuiltVector vector) {
        Pieces pieces = new Pieces();
        vector.branches().forEach((key, piece) -> pieces.branches().put(key, HEX.parseHex(piece)));
        vector.groups().forEach((key, piece) -> pieces.groups().put(key, HEX.parseHex(piece)));
        TrieProver prover = new TrieProver();
        for (ProofVector proof : nonEmpty(vector.proofs())) {
            Optional<PieceKey> group =
                    prover.group(vector.trie(), Optional.of(vector.root()), proof.key(), pieces::items);
            List<byte[]> nodes = prover.proof(vector.trie(), vector.root(), proof.key(), pieces::items);

            assertThat(group.map(key -> key.prefix().length()).orElse(-1))
                    .as(proof.why())
                    .isEqualTo(proof.group());
            assertThat(prover.group(vector.trie(), Optional.empty(), proof.key(), pieces::items))
                    .as("root not known: " + proof.why())
                    .isEqualTo(group);
            assertThat(nodes.stream().map(HEX::formatHex)).as(proof.why()).isEqualTo(proof.nodes());
            assertThat(ProofVerifier.verify(vector.root(), proof.key(), nodes).map(HEX::formatHex))
                    .as(proof.why())
                    .isEqualTo(proof.value());
        }
    }

    @Test
    void editsGiveThePiecesOfEachRound() {
        EditsVector vector = TrieVectors.edits();
        Pieces pieces = new Pieces();
        Bytes32 root = AccountLeaf.EMPTY_ROOT;
        for (RoundVector round : nonEmpty(vector.rounds())) {
            List<LeafChange> changes = round.changes().entrySet().stream()
                    .map(change -> new LeafChange(Bytes32.parse(change.getKey()), change.getValue()))
                    .toList();
            ChangedTrie changed = new TrieEditor(TrieKind.ofEthereum(), vector.limit(), 8, pieces)
                    .change(List.of(new TrieChange(vector.trie(), root, changes)))
                    .getFirst();
            pieces.apply(changed);
            root = changed.root();

            assertThat(root).isEqualTo(round.root());
            assertThat(pieces.branches()).hasSize(round.branches());
            assertThat(pieces.groups()).hasSize(round.groups());
            assertThat(pieces.digest()).isEqualTo(round.digest());
        }
    }

    private static Map<String, String> hex(SortedMap<String, byte[]> pieces) {
        Map<String, String> hex = new TreeMap<>();
        pieces.forEach((key, piece) -> hex.put(key, HEX.formatHex(piece)));
        return hex;
    }

    private static <T> List<T> nonEmpty(List<T> vectors) {
        assertThat(vectors).as("vectors in the file").isNotEmpty();
        return vectors;
    }
}

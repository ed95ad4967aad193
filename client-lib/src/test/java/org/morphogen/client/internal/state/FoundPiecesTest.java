package org.morphogen.client.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.TrieProver;
import org.morphogen.trie.proof.ProofVerifier;

final class FoundPiecesTest {
    /** Clients ask for branches with shorter prefixes than this. */
    private static final int LEVELS = 8;

    private static final int SHARED_BYTES = 5;
    private static final byte[] VALUE =
            new AccountLeaf(1, BigInteger.TEN, AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE).stored();

    /** Somebody may search for addresses whose hashes begin alike, until there are branches that no row holds. */
    @Test
    void provesLeavesBelowBranchesThatAreInNoRow() {
        SortedSet<Bytes32> keys = keys();
        Map<PieceKey, byte[]> pieces = new HashMap<>();
        TrieBuilder builder = new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, 256, pieces::put);
        keys.forEach(key -> builder.add(key.bytes(), VALUE));
        Bytes32 root = builder.finish().root();

        FoundPieces found = new FoundPieces();
        Map<PieceKey, byte[]> withoutRow = new HashMap<>();
        pieces.forEach((key, piece) -> {
            if (key.shape() == PieceKey.Shape.BRANCH && key.prefix().length() >= LEVELS) {
                withoutRow.put(key, piece);
            } else {
                found.add(List.of(Optional.of(key)), List.of(new FoundItems(true, false, List.of(piece))));
            }
        });
        found.addWithoutRow(
                key -> Optional.ofNullable(withoutRow.get(key)).map(List::of).orElse(List.of()));

        assertThat(withoutRow).isNotEmpty();
        for (Bytes32 key : keys) {
            List<byte[]> proof = new TrieProver().proof(TrieId.WORLD, root, key, found);
            assertThat(ProofVerifier.verify(root, key, proof)).isPresent();
        }
    }

    /** Returns keys of which every other one begins with the same ten nibbles. */
    private static SortedSet<Bytes32> keys() {
        Random random = new Random(71);
        SortedSet<Bytes32> keys = new TreeSet<>((one, other) -> Arrays.compareUnsigned(one.bytes(), other.bytes()));
        for (int i = 0; i < 600; i++) {
            byte[] key = new byte[Bytes32.LENGTH];
            random.nextBytes(key);
            if (i % 2 == 0) {
                Arrays.fill(key, 0, SHARED_BYTES, (byte) 0x5a);
            }
            keys.add(Bytes32.of(key));
        }
        return keys;
    }
}

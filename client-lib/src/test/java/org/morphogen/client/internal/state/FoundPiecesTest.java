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
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.Nibbles;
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

    private static final FoundItems MISFIT = new FoundItems(true, true, List.of());
    private static final FoundItems NOTHING = new FoundItems(true, false, List.of());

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

    /** Misfits are common under cover traffic, and must not hide a lie about another leaf. */
    @Test
    void aMisfitGroupExcusesOnlyItsOwnLeaves() {
        TrieRoundTrips.Leaf unlucky = leafOf(1);
        TrieRoundTrips.Leaf other = leafOf(2);
        FoundPieces found = new FoundPieces();

        found.add(List.of(groupOf(unlucky), groupOf(other), Optional.empty()), List.of(MISFIT, NOTHING, MISFIT));

        assertThat(found.isExcused(unlucky)).isTrue();
        assertThat(found.isExcused(other)).isFalse();
    }

    private static TrieRoundTrips.Leaf leafOf(int contract) {
        Bytes32 hash = Keccak256.of(new byte[] {(byte) contract});
        return new TrieRoundTrips.Leaf(TrieId.storageOf(hash), Optional.of(hash), hash);
    }

    private static Optional<PieceKey> groupOf(TrieRoundTrips.Leaf leaf) {
        return Optional.of(PieceKey.group(leaf.trie(), Nibbles.NONE));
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

package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.proof.ProofVerifier;

class TrieProverTest {
    private static final int TRIES = 25;
    private static final int KEYS = 30;

    /** The proofs of present and absent keys are those of another implementation, and say the same. */
    @Test
    @Tag("slow")
    void proofsAreTheNodesFromTheRootToTheKey() {
        long first = Seeds.seed();
        for (int i = 0; i < TRIES; i++) {
            String story = "-Dmorphogen.seed=" + (first + i);
            Random random = new Random(first + i);
            TrieId trie = random.nextBoolean() ? TrieId.WORLD : TrieId.storageOf(Keccak256.of(new byte[20]));
            RandomLeaves leaves = new RandomLeaves(random, trie);
            leaves.change(1 + random.nextInt(200));
            Pieces pieces = new Pieces();
            Bytes32 root = leaves.build(150 + random.nextInt(1000), pieces).root();
            PlainTrie plain = leaves.plain();
            for (int j = 0; j < KEYS; j++) {
                String key = random.nextBoolean() && !leaves.stored().isEmpty() ? leaves.anyKey() : leaves.newKey();
                List<byte[]> proof =
                        new TrieProver().proof(trie, root, Bytes32.parse(key), asked -> among(random, pieces, asked));

                assertThat(proof.stream().map(HexFormat.of()::formatHex))
                        .as(story)
                        .isEqualTo(plain.proof(key));
                assertThat(ProofVerifier.verify(root, Bytes32.parse(key), proof).map(HexFormat.of()::formatHex))
                        .as(story)
                        .isEqualTo(plain.value(key));
            }
        }
    }

    /** Returns what stands under a key, sometimes among items of other keys. */
    private static List<byte[]> among(Random random, Pieces pieces, PieceKey key) {
        List<byte[]> items = new ArrayList<>(pieces.items(key));
        if (random.nextInt(4) == 0) {
            items.addFirst(new byte[random.nextInt(100)]);
            pieces.branches().values().stream().findFirst().ifPresent(items::addFirst);
            items.addFirst(pieces.groups().values().iterator().next());
        }
        return items;
    }

    @Test
    void aTrieWithoutLeavesNeedsNoGroup() {
        TrieProver prover = new TrieProver();
        Bytes32 key = Keccak256.of(new byte[32]);
        PieceItems none = asked -> List.of();

        assertThat(prover.group(TrieId.WORLD, Optional.of(AccountLeaf.EMPTY_ROOT), key, none))
                .isEmpty();
        assertThat(prover.proof(TrieId.WORLD, AccountLeaf.EMPTY_ROOT, key, none))
                .isEmpty();
        assertThat(prover.group(TrieId.WORLD, Optional.empty(), key, none))
                .hasValue(PieceKey.group(TrieId.WORLD, Nibbles.NONE));
    }

    @Test
    void aMissingGroupIsAnInvalidProof() {
        assertThatThrownBy(() -> new TrieProver()
                        .proof(TrieId.WORLD, Bytes32.ZERO, Keccak256.of(new byte[32]), asked -> List.of()))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.PROOF_INVALID));
    }
}

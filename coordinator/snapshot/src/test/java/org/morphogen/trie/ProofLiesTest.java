package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.proof.ProofVerifier;

/** Asks for keys while somebody spoils pieces or proofs. The answer is the truth, or the one failure. */
class ProofLiesTest {
    private static final int LIES_A_TRIE = 1000;

    @Test
    @Tag("slow")
    void noLieIsBelieved() {
        tell(50_000);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noneOfAMillionLiesIsBelieved() {
        tell(1_000_000);
    }

    private static void tell(int lies) {
        long first = Seeds.seed();
        long refused = 0;
        for (int i = 0; i < lies / LIES_A_TRIE; i++) {
            refused += new Liar(first + i).refused();
        }
        assertThat(refused).as("lies that were noticed").isGreaterThan(lies / 2);
    }

    /** Two states of one trie, and somebody who mixes and spoils them. */
    private static final class Liar {
        private final String story;
        private final Random random;
        private final RandomLeaves leaves;
        private final PlainTrie truth;
        private final Pieces old = new Pieces();
        private final Pieces pieces = new Pieces();
        private final TrieId trie;
        private final Bytes32 root;
        private final TrieProver prover = new TrieProver();

        Liar(long seed) {
            story = "-Dmorphogen.seed=" + seed;
            random = new Random(seed);
            trie = random.nextBoolean() ? TrieId.WORLD : TrieId.storageOf(Keccak256.of(new byte[20]));
            leaves = new RandomLeaves(random, trie);
            int limit = 150 + random.nextInt(900);
            leaves.change(50 + random.nextInt(100));
            leaves.build(limit, old);
            do {
                leaves.change(1 + random.nextInt(30));
            } while (leaves.stored().isEmpty());
            root = leaves.build(limit, pieces).root();
            truth = leaves.plain();
        }

        /** Tells lies, and returns how many were refused. The others left all that matters as it was. */
        int refused() {
            int refused = 0;
            for (int i = 0; i < LIES_A_TRIE; i++) {
                String key = random.nextBoolean() ? leaves.anyKey() : leaves.newKey();
                Bytes32 asked = Bytes32.parse(key);
                try {
                    List<byte[]> proof = random.nextInt(3) == 0
                            ? spoil(prover.proof(trie, root, asked, pieces::items))
                            : prover.proof(trie, root, asked, spoiledItems(asked));
                    assertThat(ProofVerifier.verify(root, asked, proof).map(HexFormat.of()::formatHex))
                            .as(story)
                            .isEqualTo(truth.value(key));
                } catch (MorphogenException e) {
                    assertThat(e.reason()).as(story).isEqualTo(FailureReason.PROOF_INVALID);
                    refused++;
                }
            }
            return refused;
        }

        /** Returns the true items but for one on the key's way. */
        private PieceItems spoiledItems(Bytes32 asked) {
            List<PieceKey> way = new ArrayList<>();
            Optional<PieceKey> group = prover.group(trie, Optional.of(root), asked, key -> {
                List<byte[]> items = pieces.items(key);
                items.forEach(item -> way.add(key));
                return items;
            });
            group.ifPresent(way::add);
            PieceKey target = way.get(random.nextInt(way.size()));
            List<byte[]> lie = lie(target, pieces.items(target).getFirst());
            return key -> key.equals(target) ? lie : pieces.items(key);
        }

        private List<byte[]> lie(PieceKey key, byte[] piece) {
            return switch (random.nextInt(6)) {
                case 0 -> List.of();
                case 1 -> old.items(key);
                case 2 -> List.of(Arrays.copyOf(piece, random.nextInt(piece.length)));
                case 3 -> List.of(any(pieces));
                case 4 -> List.of(withoutALeaf(key, piece));
                default -> List.of(flip(piece));
            };
        }

        private byte[] any(Pieces some) {
            List<byte[]> all = new ArrayList<>(some.branches().values());
            all.addAll(some.groups().values());
            return all.get(random.nextInt(all.size()));
        }

        private byte[] withoutALeaf(PieceKey key, byte[] piece) {
            if (key.shape() == PieceKey.Shape.BRANCH) {
                return flip(piece);
            }
            Leaves all = Leaves.ofGroup(key.prefix(), piece).orElseThrow();
            int gone = random.nextInt(all.count());
            Leaves rest = new Leaves();
            for (int leaf = 0; leaf < all.count(); leaf++) {
                if (leaf != gone) {
                    rest.add(all.key(leaf).bytes(), all.value(leaf));
                }
            }
            return rest.group(0, rest.count(), key.prefix().length());
        }

        private List<byte[]> spoil(List<byte[]> proof) {
            List<byte[]> nodes = new ArrayList<>(proof);
            int place = random.nextInt(nodes.size());
            switch (random.nextInt(5)) {
                case 0 -> nodes.remove(place);
                case 1 -> nodes.add(place, nodes.get(random.nextInt(nodes.size())));
                case 2 -> nodes.set(place, Arrays.copyOf(nodes.get(place), random.nextInt(nodes.get(place).length)));
                case 3 -> nodes.addAll(prover.proof(trie, root, Bytes32.parse(leaves.newKey()), pieces::items));
                default -> nodes.set(place, flip(nodes.get(place)));
            }
            return nodes;
        }

        private byte[] flip(byte[] bytes) {
            byte[] flipped = bytes.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
            }
            return flipped;
        }
    }
}

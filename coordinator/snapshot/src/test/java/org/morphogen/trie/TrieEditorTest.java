package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

class TrieEditorTest {
    private static final TrieId STORAGE = TrieId.storageOf(Keccak256.of(new byte[20]));
    /** More than any path here has branches: no two keys share more than 18 nibbles. */
    private static final int LEVELS = 20;

    @Test
    @Tag("slow")
    void changedTriesHaveThePiecesOfTriesBuiltAnew() {
        changeManyTries(25);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void changedTriesHaveThePiecesOfTriesBuiltAnewManyTimes() {
        changeManyTries(6000);
    }

    private static void changeManyTries(int tries) {
        long first = Seeds.seed();
        for (int i = 0; i < tries; i++) {
            changeOften(first + i);
        }
    }

    private static void changeOften(long seed) {
        String story = "-Dmorphogen.seed=" + seed;
        Random random = new Random(seed);
        TrieId trie = random.nextBoolean() ? TrieId.WORLD : STORAGE;
        int limit = 150 + random.nextInt(600);
        RandomLeaves leaves = new RandomLeaves(random, trie);
        Pieces pieces = new Pieces();
        Bytes32 root = AccountLeaf.EMPTY_ROOT;
        for (int round = 0; round < 30; round++) {
            SortedMap<String, byte[]> before = new TreeMap<>(leaves.stored());
            List<LeafChange> changes = leaves.change(1 + random.nextInt(40));
            List<Bytes32> keys = changes.stream().map(LeafChange::key).toList();
            TrieEditor editor = new TrieEditor(TrieKind.ofEthereum(), limit, LEVELS, pieces);
            if (random.nextBoolean()) {
                editor.expect(Map.of(trie, keys));
                // These keys are chosen to share nibbles, so their branches are deeper than weights tell.
                assertThat(pieces.takeReads()).as("reads ahead, " + story).isLessThanOrEqualTo(5);
                assertThat(inHex(editor.leaves(trie, root, keys))).as(story).isEqualTo(inHex(keys, before));
                assertThat(pieces.takeReads()).as("reads of leaves, " + story).isZero();
            }
            ChangedTrie changed =
                    editor.change(List.of(new TrieChange(trie, root, changes))).getFirst();
            pieces.apply(changed);
            root = changed.root();

            Pieces anew = new Pieces();
            BuiltTrie built = leaves.build(limit, anew);
            assertThat(pieces).as(story + ", round " + round).isEqualTo(anew);
            assertThat(root).as(story).isEqualTo(built.root());
            assertThat(pieces.takeReads()).as("reads, " + story).isLessThanOrEqualTo(3);
            if (round % 10 == 0) {
                assertThat(root).as(story).isEqualTo(leaves.plain().root());
            }
        }
        removeAll(trie, root, limit, pieces, story);
    }

    @Test
    @Tag("slow")
    void hashedKeysTakeThreeRoundsAndNoBranchesFarBelowTheirGroups() {
        List<Bytes32> keys = IntStream.range(0, 5000)
                .mapToObj(i -> Keccak256.of(new byte[] {(byte) i, (byte) (i >> 8)}))
                .sorted(Comparator.comparing(Bytes32::hex))
                .toList();
        Pieces pieces = new Pieces();
        TrieBuilder builder = new TrieBuilder(TrieKind.ofEthereum(), STORAGE, TrieBuilder.DEFAULT_LIMIT, pieces);
        keys.forEach(key -> builder.add(key.bytes(), new byte[] {1}));
        Bytes32 root = builder.finish().root();
        List<PieceKey> read = new ArrayList<>();
        TrieEditor editor = new TrieEditor(TrieKind.ofEthereum(), TrieBuilder.DEFAULT_LIMIT, LEVELS, wanted -> {
            read.addAll(wanted);
            return pieces.read(wanted);
        });

        editor.expect(Map.of(STORAGE, keys));
        editor.change(List.of(new TrieChange(
                STORAGE,
                root,
                keys.stream()
                        .map(key -> new LeafChange(key, Optional.of(new byte[] {2})))
                        .toList())));

        assertThat(pieces.takeReads()).isEqualTo(3);
        assertThat(read).allMatch(key -> key.prefix().length() <= 2);
    }

    @Test
    void tenTriesTakeNoMoreRoundsThanOne() {
        Pieces pieces = new Pieces();
        List<TrieChange> changes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            TrieId trie = TrieId.storageOf(Keccak256.of(new byte[] {(byte) i}));
            RandomLeaves leaves = new RandomLeaves(new Random(i), trie);
            leaves.change(40 * i);
            changes.add(new TrieChange(trie, leaves.build(500, pieces).root(), leaves.change(10)));
        }
        TrieEditor editor = new TrieEditor(TrieKind.ofEthereum(), 500, LEVELS, pieces);

        assertThat(editor.change(changes)).hasSize(10);
        assertThat(pieces.takeReads()).isLessThanOrEqualTo(3);
        editor.change(changes);
        assertThat(pieces.takeReads()).as("reads of what is known").isZero();
    }

    @Test
    void aMissingPieceIsAFailureThatSaysSo() {
        Pieces pieces = new Pieces();
        RandomLeaves leaves = new RandomLeaves(new Random(1), STORAGE);
        leaves.change(200);
        Bytes32 root = leaves.build(500, pieces).root();
        pieces.groups().clear();
        TrieEditor editor = new TrieEditor(TrieKind.ofEthereum(), 500, LEVELS, pieces);

        assertThatThrownBy(() -> editor.change(List.of(new TrieChange(STORAGE, root, leaves.change(50)))))
                .isInstanceOf(MorphogenException.class)
                .hasMessageContaining("A piece of a storage trie is missing");
    }

    private static void removeAll(TrieId trie, Bytes32 root, int limit, Pieces pieces, String story) {
        long bytes = Stream.of(pieces.branches(), pieces.groups())
                .flatMap(some -> some.values().stream())
                .mapToLong(piece -> piece.length)
                .sum();
        if (bytes > 0) {
            assertThat(new TrieEditor(TrieKind.ofEthereum(), limit, LEVELS, pieces).remove(trie, root, bytes - 1))
                    .as(story)
                    .isEmpty();
        }
        ChangedTrie removed = new TrieEditor(TrieKind.ofEthereum(), limit, LEVELS, pieces)
                .remove(trie, root, bytes)
                .orElseThrow();
        pieces.apply(removed);
        assertThat(removed.root()).as(story).isEqualTo(AccountLeaf.EMPTY_ROOT);
        assertThat(pieces).as(story).isEqualTo(new Pieces());
    }

    private static Map<String, String> inHex(Map<Bytes32, byte[]> leaves) {
        Map<String, String> hex = new TreeMap<>();
        leaves.forEach((key, value) -> hex.put(key.hex(), HexFormat.of().formatHex(value)));
        return hex;
    }

    private static Map<String, String> inHex(List<Bytes32> keys, SortedMap<String, byte[]> stored) {
        Map<Bytes32, byte[]> present = new HashMap<>();
        for (Bytes32 key : keys) {
            byte[] value = stored.get(key.hex());
            if (value != null) {
                present.put(key, value);
            }
        }
        return inHex(present);
    }
}

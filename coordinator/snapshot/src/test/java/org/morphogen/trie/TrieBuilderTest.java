package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Keccak256;

class TrieBuilderTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final TrieId STORAGE = TrieId.storageOf(Keccak256.of(new byte[20]));
    private static final byte[] VALUE = {7};

    /** Threads build what is under prefixes of one or two nibbles; together it is the whole trie. */
    @Test
    @Tag("slow")
    void partsOfSeveralThreadsGiveThePiecesOfTheWhole() throws ExecutionException, InterruptedException {
        long first = Seeds.seed();
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            for (int i = 0; i < 60; i++) {
                Random random = new Random(first + i);
                RandomLeaves leaves = new RandomLeaves(random, STORAGE);
                leaves.change(random.nextInt(400));
                int limit = 150 + random.nextInt(3000);
                Pieces whole = new Pieces();
                BuiltTrie expected = leaves.build(limit, whole);

                Pieces cut = new Pieces();
                PieceSink shared = oneAtATime(cut);
                BuiltTrie built =
                        join(parts(leaves.stored(), 1 + random.nextInt(2), limit, shared, threads), limit, shared);

                String story = "-Dmorphogen.seed=" + (first + i);
                assertThat(built).as(story).isEqualTo(expected);
                assertThat(cut).as(story).isEqualTo(whole);
            }
        }
    }

    private static List<Future<Subtrie>> parts(
            SortedMap<String, byte[]> leaves, int nibbles, int limit, PieceSink sink, ExecutorService threads) {
        List<Future<Subtrie>> parts = new ArrayList<>();
        for (int prefix = 0; prefix < 1 << (4 * nibbles); prefix++) {
            String from = HEX.toHexDigits(prefix, nibbles);
            SortedMap<String, byte[]> part = leaves.subMap(from, from + "g");
            parts.add(threads.submit(() -> {
                TrieBuilder builder = builder(limit, sink);
                part.forEach((key, value) -> builder.add(HEX.parseHex(key), value));
                return builder.part();
            }));
        }
        return parts;
    }

    /** Returns a sink for threads that still build parts while another one joins those that are done. */
    private static PieceSink oneAtATime(PieceSink sink) {
        return (key, piece) -> {
            synchronized (sink) {
                sink.accept(key, piece);
            }
        };
    }

    private static BuiltTrie join(List<Future<Subtrie>> parts, int limit, PieceSink sink)
            throws ExecutionException, InterruptedException {
        TrieBuilder top = builder(limit, sink);
        for (Future<Subtrie> part : parts) {
            top.add(part.get());
        }
        return top.finish();
    }

    @Test
    void restoredBuilderGoesOnAfterEveryLeaf() throws IOException {
        long first = Seeds.seed();
        for (long seed = first; seed < first + 20; seed++) {
            Random random = new Random(seed);
            RandomLeaves leaves = new RandomLeaves(random, STORAGE);
            for (int i = 0; i < 5; i++) {
                leaves.change(random.nextInt(100));
            }
            int limit = 150 + random.nextInt(600);
            Pieces pieces = new Pieces();
            TrieBuilder builder = builder(limit, pieces);
            for (var leaf : leaves.stored().entrySet()) {
                builder.add(HEX.parseHex(leaf.getKey()), leaf.getValue());
                ByteArrayOutputStream saved = new ByteArrayOutputStream();
                builder.save(new DataOutputStream(saved));
                builder = builder(limit, pieces);
                builder.restore(new DataInputStream(new ByteArrayInputStream(saved.toByteArray())));
            }

            Pieces whole = new Pieces();
            assertThat(builder.finish()).as("-Dmorphogen.seed=" + seed).isEqualTo(leaves.build(limit, whole));
            assertThat(pieces).as("-Dmorphogen.seed=" + seed).isEqualTo(whole);
        }
    }

    @Test
    void refusesLeavesThatAreNotInAscendingOrder() {
        for (String second : List.of("11", "10")) {
            TrieBuilder builder = builder(256, (key, piece) -> {});
            builder.add(key("11"), VALUE);
            assertThatThrownBy(() -> builder.add(key(second), VALUE)).hasMessageContaining("not in ascending order");
        }
    }

    @Test
    void refusesPartsThatOverlap() {
        Subtrie part = many("1");
        TrieBuilder builder = builder(256, (key, piece) -> {});
        builder.add(part);
        assertThatThrownBy(() -> builder.add(key("1f"), VALUE)).hasMessageContaining("overlap");
    }

    /** Nobody finds two hashes that share so much: these keys are no hashes. */
    @Test
    void refusesKeysThatShareMoreThanHashesCan() {
        TrieBuilder builder = builder(256, (key, piece) -> {});
        builder.add(many("1".repeat(21)));
        assertThatThrownBy(() -> builder.add(key("2"), VALUE)).hasMessageContaining("share 20 nibbles");
    }

    @Test
    void refusesALimitThatALeafCanExceed() {
        assertThatThrownBy(() -> builder(141, (key, piece) -> {})).hasMessageContaining("at least 142");
    }

    /** Returns 16 leaves under a prefix, more than fit into a group. */
    private static Subtrie many(String prefix) {
        TrieBuilder builder = builder(256, (key, piece) -> {});
        for (int nibble = 0; nibble < 16; nibble++) {
            builder.add(key(prefix + Integer.toHexString(nibble)), VALUE);
        }
        return builder.part();
    }

    private static TrieBuilder builder(int limit, PieceSink sink) {
        return new TrieBuilder(TrieKind.ofEthereum(), STORAGE, limit, sink);
    }

    private static byte[] key(String prefix) {
        return HEX.parseHex(prefix + "0".repeat(64 - prefix.length()));
    }
}

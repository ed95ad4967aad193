package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** Compares changed tries and their proofs with {@code @ethereumjs/mpt}, which shares nothing with ours. */
class EthereumJsTest {
    private static final int LEVELS = 20;
    private static final int PROOFS = 10;

    @BeforeAll
    static void requireIt() {
        assumeTrue(
                EthereumJsTrie.isInstalled() || "true".equals(System.getenv("CI")),
                "not installed: npm ci --prefix proto/src/test/javascript");
    }

    @Test
    @Tag("slow")
    void rootsAndProofsAreTheSame() throws IOException {
        compare(6, 20);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void rootsAndProofsAreTheSameManyTimes() throws IOException {
        compare(500, 60);
    }

    private static void compare(int tries, int rounds) throws IOException {
        long first = Seeds.seed();
        for (int i = 0; i < tries; i++) {
            compare(first + i, rounds);
        }
    }

    private static void compare(long seed, int rounds) throws IOException {
        String story = "-Dmorphogen.seed=" + seed;
        Random random = new Random(seed);
        TrieId trie = random.nextBoolean() ? TrieId.WORLD : TrieId.storageOf(Keccak256.of(new byte[20]));
        RandomLeaves leaves = new RandomLeaves(random, trie);
        int limit = 150 + random.nextInt(1000);
        Pieces pieces = new Pieces();
        Bytes32 root = AccountLeaf.EMPTY_ROOT;
        try (EthereumJsTrie other = new EthereumJsTrie()) {
            for (int round = 0; round < rounds; round++) {
                List<LeafChange> changes = leaves.change(1 + random.nextInt(40));
                TrieEditor editor = new TrieEditor(TrieKind.ofEthereum(), limit, LEVELS, pieces);
                ChangedTrie changed = editor.change(List.of(new TrieChange(trie, root, changes)))
                        .getFirst();
                pieces.apply(changed);
                root = changed.root();

                Map<String, List<byte[]>> proofs = new HashMap<>();
                Map<String, Optional<String>> expected = new TreeMap<>();
                PlainTrie plain = leaves.plain();
                for (int i = 0; i < PROOFS; i++) {
                    String key = random.nextBoolean() && !leaves.stored().isEmpty() ? leaves.anyKey() : leaves.newKey();
                    proofs.put(key, new TrieProver().proof(trie, root, Bytes32.parse(key), pieces::items));
                    expected.put(key, plain.value(key));
                }
                EthereumJsTrie.Answer answer = other.ask(values(changes, plain), proofs);
                assertThat(answer.root()).as(story + ", round " + round).isEqualTo(root.hex());
                assertThat(answer.proven()).as(story + ", round " + round).isEqualTo(expected);
            }
        }
    }

    private static Map<String, Optional<byte[]>> values(List<LeafChange> changes, PlainTrie plain) {
        Map<String, Optional<byte[]>> values = new TreeMap<>();
        for (LeafChange change : changes) {
            String key = change.key().hex();
            values.put(key, plain.value(key).map(HexFormat.of()::parseHex));
        }
        return values;
    }
}

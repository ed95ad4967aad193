package org.morphogen.coordinator.building.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

@Tag("slow")
class PieceOrderTest {
    private static final long SEED = 11;

    @TempDir
    Path folder;

    /** Groups of a trie stand in the order of their leaves, with prefixes of two and three nibbles. */
    @Test
    void numbersAscendAsKeysDo() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        List<byte[]> keys = new ArrayList<>();
        for (int contract = 1; contract < 5; contract++) {
            byte[] name = new byte[Bytes32.LENGTH];
            name[0] = (byte) contract;
            TrieBuilder trie =
                    new TrieBuilder(TrieKind.ofEthereum(), TrieId.storageOf(Bytes32.of(name)), 3072, (key, piece) -> {
                        if (key.shape() == PieceKey.Shape.GROUP) {
                            keys.add(key.bytes());
                        }
                    });
            random.longs(12_000L * contract)
                    .mapToObj(number -> new byte[] {
                        (byte) (number >> 24), (byte) (number >> 16), (byte) (number >> 8), (byte) number
                    })
                    .map(start -> Arrays.copyOf(start, Bytes32.LENGTH))
                    .sorted(Arrays::compareUnsigned)
                    .distinct()
                    .forEach(key -> trie.add(key, new byte[] {1}));
            trie.finish();
        }
        Path file = folder.resolve("groups");
        try (RecordWriter writer = new RecordWriter(file)) {
            for (byte[] key : keys) {
                writer.add(key, new byte[0]);
            }
            writer.finish();
        }

        int[] numbers;
        try (RecordFile records = new RecordFile(file)) {
            numbers = PieceOrder.numbers(records);
        }

        byte[][] ordered = new byte[keys.size()][];
        for (int record = 0; record < numbers.length; record++) {
            ordered[numbers[record]] = keys.get(record);
        }
        assertThat(keys).isNotEqualTo(Arrays.asList(ordered));
        assertThat(Arrays.asList(ordered)).as("seed %d", SEED).isSortedAccordingTo(Arrays::compareUnsigned);
    }
}

package org.morphogen.coordinator.building.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Seeds;

class RecordSorterTest {
    @TempDir
    Path folder;

    /** With little memory many files are merged, with more a single one; 30 MB take several blocks. */
    @ParameterizedTest
    @ValueSource(longs = {20_000, 5 << 20, 1 << 30})
    @Tag("slow")
    void sortsMoreThanFitsIntoMemory(long maxBytes) throws IOException {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        int count = maxBytes < 1 << 20 ? 2000 : 60_000;
        List<Map.Entry<byte[], byte[]>> pairs = new ArrayList<>();
        Path sorted = folder.resolve("sorted");
        try (RecordSorter sorter = new RecordSorter(folder, "part", maxBytes);
                RecordWriter writer = new RecordWriter(sorted)) {
            for (int i = 0; i < count; i++) {
                Map.Entry<byte[], byte[]> pair =
                        Map.entry(bytes(random, 1 + random.nextInt(3)), bytes(random, random.nextInt(1000)));
                pairs.add(pair);
                sorter.add(pair.getKey(), pair.getValue());
            }
            sorter.writeTo(writer::add);
            writer.finish();
        }
        pairs.sort(Map.Entry.comparingByKey(Arrays::compareUnsigned));

        try (RecordFile file = new RecordFile(sorted)) {
            assertThat(file.records()).as("seed %d", seed).isEqualTo(count);
            RecordCursor cursor = new RecordCursor(file);
            for (int i = 0; i < count; i++) {
                Map.Entry<byte[], byte[]> pair = pairs.get(i);
                assertThat(cursor.advance()).isTrue();
                assertThat(Arrays.equals(cursor.key(), pair.getKey())
                                && Arrays.equals(cursor.content(), pair.getValue()))
                        .as("seed %d, record %d", seed, i)
                        .isTrue();
            }
            assertThat(cursor.advance()).isFalse();
            int any = random.nextInt(count);
            assertThat(file.key(any)).isEqualTo(pairs.get(any).getKey());
            assertThat(file.content(any)).isEqualTo(pairs.get(any).getValue());
        }
        assertThat(folder.toFile().list()).containsExactly("sorted");
    }

    @Test
    void mergesAFileThatIsInOrderAndLeavesIt() throws IOException {
        Path other = folder.resolve("other");
        try (RecordWriter writer = new RecordWriter(other)) {
            writer.add(new byte[] {1}, new byte[] {10});
            writer.add(new byte[] {3}, new byte[] {30});
            writer.finish();
        }
        List<Integer> keys = new ArrayList<>();
        try (RecordSorter sorter = new RecordSorter(folder, "part", 1 << 20)) {
            sorter.addSorted(other);
            sorter.add(new byte[] {2}, new byte[] {20});
            sorter.writeTo((key, content) -> keys.add(key[0] + content[0]));
        }

        assertThat(keys).containsExactly(11, 22, 33);
        assertThat(folder.toFile().list()).containsExactly("other");
    }

    private static byte[] bytes(SplittableRandom random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}

package org.morphogen.coordinator.building.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.BlockInfo;

class RecordPlacerTest {
    private static final DuplicateKeys NONE = new DuplicateKeys() {
        @Override
        public void found(long earlier, long later, byte[] key) {
            throw new AssertionError("no key is there twice");
        }

        @Override
        public void failIfAny() {}
    };

    private final List<Integer> failed = new ArrayList<>();

    @TempDir
    Path folder;

    /** Two of these items fill a row, so the planned load cannot be reached, and the table must grow. */
    @Test
    void tableOfAwkwardItemsGrows() throws IOException {
        RecordPlacement placed = place(new BinsN(4096), 3060, 1500, 0.85);

        assertThat(failed).containsExactly(1);
        assertThat(placed.attempt()).isEqualTo(1);
        assertThat(placed.rowsPerWay()).isEqualTo(640);
        Map<List<Long>, Integer> itemsOfRow = new HashMap<>();
        for (int record = 0; record < 3060; record++) {
            int way = placed.way(record);
            itemsOfRow.merge(List.of((long) way, placed.addressing().row(way, key(record))), 1, Integer::sum);
        }
        assertThat(itemsOfRow.values()).allMatch(items -> items <= 2);
    }

    @Test
    void givesUpAfterSixteenSeeds() {
        // More keys than rows: 385 for 384.
        assertThatThrownBy(() -> place(new BytesN(32), 385, 4, 385.0 / 384)).hasMessageContaining("load: ");
        assertThat(failed).isEqualTo(IntStream.rangeClosed(1, 16).boxed().toList());
    }

    @Test
    void tooManyChunksAreRefusedBeforeAnyIsWritten() {
        assertThatThrownBy(() -> TableNeeds.requireChunks(TableNeeds.MAX_CHUNKS + 1))
                .hasMessageContaining("chunk-rows: the tables would have");
    }

    private RecordPlacement place(RowSchema schema, int records, int contentBytes, double load) throws IOException {
        Path file = folder.resolve("records");
        try (RecordWriter writer = new RecordWriter(file)) {
            for (int record = 0; record < records; record++) {
                writer.add(key(record), new byte[contentBytes]);
            }
            writer.finish();
        }
        BuildListener listener = new BuildListener() {
            @Override
            public void progress(String table, Stage stage, long done, long total) {}

            @Override
            public void placementFailed(String table, int attempt) {
                failed.add(attempt);
            }

            @Override
            public void blockKnown(BlockInfo block) {}
        };
        try (RecordFile opened = new RecordFile(file);
                BuildWorkers workers = new BuildWorkers(1)) {
            TableLayout layout = new TableLayout("table", schema, 128, load);
            return new RecordPlacer(layout, opened, new MasterSeed("ab".repeat(32)), workers, listener).place(NONE);
        }
    }

    /** Returns a key like that of a group in the state trie: the length of a prefix, then the prefix. */
    private static byte[] key(int record) {
        return ByteBuffer.allocate(5).put((byte) 8).putInt(record).array();
    }
}

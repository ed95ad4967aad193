package org.morphogen.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.generation.records.GenerationState.FAILED;
import static org.morphogen.coordinator.generation.records.GenerationState.RETIRED;
import static org.morphogen.coordinator.generation.records.GenerationState.SERVING;
import static org.morphogen.coordinator.generation.records.GenerationState.STAGING;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.snapshot.SnapshotDirectory;

/** When the snapshot of block 20 may be deleted. */
class PartyStateReaderTest {
    @TempDir
    Path snapshots;

    @Test
    void itIsOverOnceRetired() {
        assertThat(isOver(record(1, RETIRED, 20), record(2, SERVING, 10))).isTrue();
    }

    @Test
    void neverServedItIsOverOnceALaterOneIsServed() {
        assertThat(isOver()).isFalse();
        assertThat(isOver(record(1, SERVING, 10), record(2, STAGING, 30))).isFalse();
        assertThat(isOver(record(1, SERVING, 10), record(2, SERVING, 30))).isTrue();
        assertThat(isOver(record(1, FAILED, 20), record(2, SERVING, 30))).isTrue();
    }

    @Test
    void itStaysWhileStagedOrAnswered() {
        assertThat(isOver(record(1, SERVING, 30), record(2, STAGING, 20))).isFalse();
        assertThat(isOver(record(1, SERVING, 20), record(2, SERVING, 30))).isFalse();
    }

    @Test
    void itStaysAfterARollbackOrTheRestoreOfAnOlderGeneration() {
        assertThat(isOver(record(1, SERVING, 30), record(2, SERVING, 10))).isFalse();
        assertThat(isOver(record(1, SERVING, 30, Optional.of(EpochRecord.of(at(10))))))
                .isFalse();
    }

    private boolean isOver(GenerationRecord... records) {
        return PartyStateReader.isOver(at(20), List.of(records));
    }

    private GenerationRecord record(long generation, GenerationState state, long block) {
        return record(generation, state, block, Optional.empty());
    }

    private GenerationRecord record(long generation, GenerationState state, long block, Optional<EpochRecord> began) {
        EpochRecord base = EpochRecord.of(at(block));
        String problem = state == FAILED ? "No room." : "";
        return new GenerationRecord(
                generation, state, "", base.digest(), base, began, "", problem, Optional.empty(), Optional.empty());
    }

    private SnapshotDirectory at(long block) {
        return TestSnapshots.write(snapshots, "renewed-" + block, block);
    }
}

package org.morphogen.coordinator.upkeep.recovery;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

class RejoinRulesTest {
    private final RejoinRules rules = new RejoinRules(List.of(manifest(StateTables.ACCOUNTS, 100, 1000, 1100, 10)));

    @ParameterizedTest
    @CsvSource({"900, 1100", "1500, 2100", "700, 1600"})
    void theSameGenerationAndLaterOnesAreTaken(long block, long renewAt) {
        rules.requireReplaceable();
        assertThatCode(() -> rules.requireOwnSchedule(manifest(StateTables.ACCOUNTS, block, 1000, renewAt, 10)))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"999, 1100, 10", "1000, 1100, 1", "1000, 901, 10", "1000, 5000, 10"})
    void anotherScheduleIsRefused(long renewBlocks, long renewAt, long checkBlocks) {
        Manifest offered = manifest(StateTables.ACCOUNTS, 900, renewBlocks, renewAt, checkBlocks);
        assertThatThrownBy(() -> rules.requireOwnSchedule(offered)).hasMessageContaining("different renewal schedule");
    }

    @Test
    void customTablesAreNeverDroppedAndNorIsWhatMightHaveSome() {
        assertThatThrownBy(new RejoinRules(List.of(manifest("prices", 100, 1000, 1100, 10)))::requireReplaceable)
                .hasMessageContaining("custom tables");
        assertThatThrownBy(new RejoinRules(List.of())::requireReplaceable).hasMessageContaining("no manifest");
    }

    @Test
    void intactRowsGiveWayOnlyToALaterBlock() {
        Manifest offered = manifest(StateTables.ACCOUNTS, 900, 1000, 1100, 10);
        RejoinRules.requireRecent(offered, Loss.BLOCKS, 899);
        RejoinRules.requireRecent(offered, Loss.ROWS, 5000);
        assertThatThrownBy(() -> RejoinRules.requireRecent(offered, Loss.BLOCKS, 900))
                .hasMessageContaining("too old");
        assertThatThrownBy(() -> RejoinRules.requireRecent(offered, Loss.ROWS, 200_000))
                .hasMessageContaining("too old");
    }

    @Test
    void theNewSnapshotMustFitBesideTheOldData() {
        RecoveryFolders.requireDisk(15L << 30, 16L << 30);
        assertThatThrownBy(() -> RecoveryFolders.requireDisk(15L << 30, 15L << 30))
                .hasMessageContaining("of free disk");
    }

    private static Manifest manifest(String name, long block, long renewBlocks, long renewAt, long checkBlocks) {
        List<ChunkEntry> chunks = IntStream.range(0, 3)
                .mapToObj(way -> new ChunkEntry(way, 0, 0, 128, new ChunkId(name, way, 0).fileName(), Bytes32.ZERO))
                .toList();
        TableManifest table = new TableManifest(
                name, "account-32", 32, 3, 128, 128, 1, TableSeeds.derive(new byte[1], name, 3, 0), chunks);
        return new Manifest(
                Manifest.FORMAT,
                new BlockInfo(block, Bytes32.ZERO, Bytes32.ZERO),
                renewBlocks,
                renewAt,
                List.of(new LoadLimit(name, checkBlocks, 900).source()),
                List.of(),
                List.of(table),
                Optional.empty(),
                Optional.empty());
    }
}

package org.morphogen.coordinator.renewal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.coordinator.epoch.TableLoad;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.SnapshotDirectory;

class NextSnapshotTest {
    private static final long BLOCK = 500;
    private static final int RENEW_BLOCKS = 1000;

    @TempDir
    static Path folder;

    private static SnapshotDirectory state;

    @BeforeAll
    static void build() throws IOException {
        Path export = Files.write(
                folder.resolve("export"), SyntheticState.random(5, 200, 1000).export());
        state = SnapshotBuilder.build(
                        new SnapshotPlan(
                                new SnapshotBlock.WithRootOfState(BLOCK, Bytes32.parse("ab".repeat(32))),
                                Optional.of(new StatePlan(
                                        TableInput.file(export), Optional.empty(), Optional.empty(), true)),
                                List.of(),
                                Optional.empty(),
                                LoadFactor.DEFAULT,
                                OptionalInt.of(256),
                                RENEW_BLOCKS),
                        folder.resolve("state"),
                        BuildListener.SILENT)
                .snapshot();
    }

    @Test
    void theSnapshotOrAnAdministratorNamesTheBlock() {
        NextSnapshot next = new NextSnapshot(state.manifest());

        assertThat(next.block(0, true, Optional.empty())).isEqualTo(OptionalLong.of(BLOCK + RENEW_BLOCKS));
        assertThat(next.block(0, false, Optional.empty())).isEmpty();
        assertThat(next.block(BLOCK + 7, true, Optional.empty())).isEqualTo(OptionalLong.of(BLOCK + 7));
        assertThat(next.block(BLOCK + 7, false, Optional.empty())).isEqualTo(OptionalLong.of(BLOCK + 7));
        // What was named for the generation that is served now is over.
        assertThat(next.block(BLOCK, false, Optional.empty())).isEmpty();
        assertThat(next.insteadOf(1500, 1501)).isEqualTo(2500);
        assertThat(next.insteadOf(1500, 2500)).isEqualTo(2500);
        assertThat(next.insteadOf(1500, 4501)).isEqualTo(5500);
    }

    @Test
    void onlyASnapshotThatAsksForItIsRenewedByLoad() {
        Optional<TableLoad> filled = Optional.of(new TableLoad(800, "code", 905, 700, true));
        SnapshotPlan plain = NextSnapshot.plan(state);
        SnapshotDirectory byLoad = SnapshotBuilder.build(
                        new SnapshotPlan(
                                plain.block(),
                                plain.state(),
                                plain.tables(),
                                plain.seed(),
                                plain.load(),
                                plain.chunkRows(),
                                RENEW_BLOCKS,
                                Optional.of(100L)),
                        folder.resolve("by-load"),
                        BuildListener.SILENT)
                .snapshot();
        NextSnapshot next = new NextSnapshot(byLoad.manifest());

        assertThat(new NextSnapshot(state.manifest()).block(0, true, filled)).hasValue(BLOCK + RENEW_BLOCKS);
        assertThat(new String(ManifestCodec.encode(state.manifest()), StandardCharsets.UTF_8))
                .doesNotContain("loadCheckBlocks");
        assertThat(next.block(0, true, filled)).hasValue(800);
        assertThat(next.block(0, true, Optional.of(new TableLoad(800, "code", 850, 0, true))))
                .hasValue(BLOCK + RENEW_BLOCKS);
        assertThat(next.block(0, true, Optional.of(new TableLoad(800, "code", 905, 700, false))))
                .as("after a restore")
                .hasValue(BLOCK + RENEW_BLOCKS);
        assertThat(next.block(0, false, filled)).isEmpty();
        assertThat(next.block(900, true, filled)).hasValue(900);
        assertThat(NextSnapshot.plan(byLoad).loadCheckBlocks()).contains(100L);
    }

    /** Renewed from the very same block, a snapshot gives itself: the plan takes over everything that matters. */
    @Test
    void thePlanFollowsFromTheSnapshotAlone() {
        SnapshotDirectory renewed = SnapshotBuilder.build(
                        NextSnapshot.plan(state), folder.resolve("renewed"), BuildListener.SILENT)
                .snapshot();

        assertThat(renewed.digest()).isEqualTo(state.digest());
    }

    @Test
    void tablesWithoutKeysCannotBeRenewed() {
        NextSnapshot own =
                new NextSnapshot(TestSnapshots.write(folder, "own", 1).manifest());

        assertThat(own.whyNot().orElseThrow()).contains("Build a new snapshot from their source");
        assertThat(own.block(0, true, Optional.empty())).isEmpty();
    }
}

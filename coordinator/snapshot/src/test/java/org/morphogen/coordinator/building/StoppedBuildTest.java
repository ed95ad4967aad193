package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.ChildJvm;
import org.morphogen.coordinator.building.StateSnapshots.Bytes;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.sizing.TableSizing;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Stops builds in each of their steps; the next build must go on and give the same bytes. */
class StoppedBuildTest {
    @TempDir
    Path folder;

    /** A listener that knows all steps of a build, and can fail in one of them. */
    private static final class Stopping implements BuildListener {
        private final Set<String> steps = new ConcurrentSkipListSet<>();
        private final String stopAt;

        Stopping(String stopAt) {
            this.stopAt = stopAt;
        }

        @Override
        public void progress(String table, Stage stage, long done, long total) {
            String step = stage + " " + table;
            steps.add(step);
            if (step.equals(stopAt)) {
                throw new IllegalStateException("stopped");
            }
        }

        @Override
        public void placementFailed(String table, int attempt) {}

        @Override
        public void blockKnown(BlockInfo block) {}
    }

    @Test
    @Tag("slow")
    void buildGoesOnFromEveryStep() throws IOException {
        SnapshotPlan plan =
                StateSnapshots.plan(SyntheticState.random(3, 200, 400).export());
        Path whole = folder.resolve("whole");
        Stopping all = new Stopping("none");
        SnapshotBuilder.build(plan, whole, 2, all);
        assertThat(all.steps).hasSizeGreaterThan(12);

        for (String step : all.steps) {
            Path out = folder.resolve(step);
            assertThatThrownBy(() -> SnapshotBuilder.build(plan, out, 2, new Stopping(step)))
                    .hasMessage("stopped");
            SnapshotBuilder.build(plan, out, 2, BuildListener.SILENT);
            assertThat(Plans.files(out)).as(step).isEqualTo(Plans.files(whole));
        }
    }

    /** A finished step is not done again: the state is not even opened. */
    @Test
    void finishedStepsAreNotRepeated() throws IOException {
        byte[] export = SyntheticState.random(3, 200, 400).export();
        Path file = Files.write(folder.resolve("state"), export);
        SnapshotPlan plan = StateSnapshots.plan(TableInput.file(file));
        Path out = folder.resolve("snapshot");
        assertThatThrownBy(() -> SnapshotBuilder.build(plan, out, 2, new Stopping("WRITING account-groups")))
                .hasMessage("stopped");

        Stopping second = new Stopping("none");
        SnapshotBuilder.build(plan, out, 2, second);

        assertThat(second.steps)
                .contains("WRITING account-groups", "WRITING slot-groups")
                .doesNotContain("READING accounts", "READING storage slots", "SORTING account-groups")
                .noneMatch(step -> step.endsWith("account-branches"));
    }

    /** Where to find code is no part of the plan, so the state need not be read again once code is there. */
    @Test
    @Tag("slow")
    void buildThatLacksCodeGoesOnWithAFileThatHasIt() throws IOException {
        SyntheticState state = SyntheticState.random(3, 200, 400);
        Bytes withoutCode = new Bytes("state", SyntheticState.export(state.accountEntries(), state.slotEntries()));
        Path out = folder.resolve("snapshot");
        assertThatThrownBy(() -> SnapshotBuilder.build(StateSnapshots.plan(withoutCode), out, 2, BuildListener.SILENT))
                .hasMessageContaining("Rerun the command with --code");

        Bytes code = new Bytes("code", SyntheticState.export(state.codeEntries()));
        Stopping second = new Stopping("none");
        SnapshotPlan plan = SnapshotPlan.ofState(
                StateSnapshots.BLOCK, new StatePlan(withoutCode, Optional.of(code), Optional.empty(), true));
        SnapshotBuilder.build(plan, out, 2, second);
        StateSnapshots.build(state.export(), folder.resolve("whole"));

        assertThat(second.steps).doesNotContain("READING accounts").contains("READING code");
        assertThat(Plans.files(out)).isEqualTo(Plans.files(folder.resolve("whole")));
    }

    /** Reading a state takes long, so a wrong block does not spoil it; but a block that tables were made for stays. */
    @Test
    void blockCanBeCorrectedUntilTablesAreMade() throws IOException {
        Bytes state = new Bytes("state", SyntheticState.random(3, 200, 400).export());
        StatePlan plan = new StatePlan(state, Optional.empty(), Optional.empty(), false);
        Path out = folder.resolve("snapshot");
        BlockInfo wrong = new BlockInfo(1, Bytes32.ZERO, Bytes32.parse("77".repeat(32)));
        assertThatThrownBy(() -> SnapshotBuilder.build(
                        SnapshotPlan.ofState(new SnapshotBlock.Given(wrong), plan), out, 2, BuildListener.SILENT))
                .hasMessageContaining("as --state-root says");

        Stopping second = new Stopping("SORTING slot-groups");
        assertThatThrownBy(
                        () -> SnapshotBuilder.build(SnapshotPlan.ofState(StateSnapshots.BLOCK, plan), out, 2, second))
                .hasMessage("stopped");
        assertThat(second.steps).doesNotContain("READING accounts");
        SnapshotBlock other = new SnapshotBlock.WithRootOfState(8, Bytes32.ZERO);
        assertThatThrownBy(() -> SnapshotBuilder.build(SnapshotPlan.ofState(other, plan), out, 2, BuildListener.SILENT))
                .hasMessageContaining("the unfinished build is for block 7");
    }

    @Test
    @Tag("slow")
    void aBuildOfAnEarlierReleaseIsFinishedWithItsOwnSizing() throws IOException {
        Bytes state = new Bytes("state", SyntheticState.random(3, 200, 400).export());
        SnapshotPlan forecast = StateSnapshots.plan(state);
        SnapshotPlan fixed = SnapshotPlan.ofState(
                StateSnapshots.BLOCK, forecast.state().orElseThrow().with(TableSizing.FIXED));
        Path out = folder.resolve("snapshot");
        assertThatThrownBy(() -> SnapshotBuilder.build(fixed, out, 2, new Stopping("WRITING account-groups")))
                .hasMessage("stopped");
        Path journal = folder.resolve("snapshot.unfinished/journal");
        Files.writeString(journal, Files.readString(journal).replaceAll("rooms\t.*\n", ""));

        assertThatThrownBy(() -> SnapshotBuilder.build(forecast, out, 2, BuildListener.SILENT))
                .hasMessageContaining("Finish it with --sizing fixed");
        Stopping second = new Stopping("none");
        SnapshotBuilder.build(fixed, out, 2, second);

        SnapshotBuilder.build(fixed, folder.resolve("whole"), 2, BuildListener.SILENT);
        assertThat(second.steps).doesNotContain("READING accounts");
        assertThat(Plans.files(out)).isEqualTo(Plans.files(folder.resolve("whole")));
    }

    /** Halts the process itself, so that nothing can be tidied up. */
    @Test
    @Tag("slow")
    void killedProcessLeavesWhatTheNextOneNeeds() throws Exception {
        byte[] export = SyntheticState.random(3, 200, 400).export();
        Path file = Files.write(folder.resolve("state"), export);
        Path out = folder.resolve("snapshot");
        Process killed = ChildJvm.start(HaltingBuild.class, file.toString(), out.toString());
        String output = new String(killed.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(killed.waitFor()).as(output).isEqualTo(HaltingBuild.EXIT_CODE);

        SnapshotBuilder.build(StateSnapshots.plan(TableInput.file(file)), out, 2, BuildListener.SILENT);
        StateSnapshots.build(export, folder.resolve("whole"));

        assertThat(Plans.files(out)).isEqualTo(Plans.files(folder.resolve("whole")));
        assertThat(Plans.names(folder)).containsExactly("snapshot", "state", "whole");
    }

    /** Builds a state, and halts the JVM while the chunks of a table are written. */
    static final class HaltingBuild {
        static final int EXIT_CODE = 77;

        private HaltingBuild() {}

        public static void main(String[] args) {
            SnapshotPlan plan = StateSnapshots.plan(TableInput.file(Path.of(args[0])));
            SnapshotBuilder.build(plan, Path.of(args[1]), 2, new BuildListener() {
                @Override
                public void progress(String table, Stage stage, long done, long total) {
                    if (stage == Stage.WRITING && table.equals("slot-branches")) {
                        Runtime.getRuntime().halt(EXIT_CODE);
                    }
                }

                @Override
                public void placementFailed(String table, int attempt) {}

                @Override
                public void blockKnown(BlockInfo block) {}
            });
        }
    }
}

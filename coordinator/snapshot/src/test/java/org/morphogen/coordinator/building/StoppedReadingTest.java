package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.sizing.TableSizing;
import org.morphogen.coordinator.building.state.StateOrigin;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.snapshot.BlockInfo;

/** Stops builds while they read an export; the next build must not begin anew, and must give the same bytes. */
@Tag("slow")
class StoppedReadingTest {
    /** Both the state trie and the largest contract take more than one batch. */
    private static final SyntheticState STATE = SyntheticState.random(5, 18_000, 35_000);

    private static final byte[] EXPORT = STATE.export();
    /** Where an export has the last byte of its time. */
    private static final int TIME_AT = 26;

    private static BuildReport whole;

    @TempDir
    Path folder;

    /** The entries that each build has passed over. */
    private final List<Long> passedOver = new ArrayList<>();

    @BeforeAll
    static void buildWithoutStopping(@TempDir Path own) {
        whole = StateSnapshots.build(EXPORT, own.resolve("whole"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "packed", "pipe"})
    void buildThatIsStoppedAfterEveryBatchComesToItsEnd(String form) throws IOException {
        TableInput input = form.equals("pipe")
                ? pipe(EXPORT)
                : TableInput.file(
                        Files.write(folder.resolve("state"), form.equals("file") ? EXPORT : Plans.packed(EXPORT)));
        // The export has two batches of accounts, four of slots and one of code.
        for (int batch = 0; batch < 7; batch++) {
            stop(input, 1);
            appendHalfWrittenRecords();
        }

        assertWhole(input);
        assertThat(passedOver).hasSize(7).isSorted().startsWith(16_384L, 18_000L, 34_384L);
        assertThat(passedOver.getLast())
                .isEqualTo(18_000 + whole.state().orElseThrow().slots().leaves());
    }

    @Test
    void pipeThatBreaksKeepsWhatWasRead() {
        int afterLastEntryOfAccounts = SyntheticState.export(STATE.accountEntries()).length;
        for (int bytes : new int[] {afterLastEntryOfAccounts, EXPORT.length - 10, 2 << 20, 1000, 0}) {
            assertThatThrownBy(() -> build(pipe(Arrays.copyOf(EXPORT, bytes)), Integer.MAX_VALUE))
                    .hasMessageMatching(".*(truncated|is neither).*");
        }

        assertWhole(pipe(EXPORT));
        assertThat(passedOver).hasSize(4).isSorted().startsWith(16_384L);
        assertThat(passedOver.getLast()).isGreaterThan(18_000);
    }

    /** A new export would be read from its start, so the advice for a damaged file would lose what was read. */
    @Test
    void pipeThatBreaksAsksForTheSameBytes() throws IOException {
        SyntheticState state = SyntheticState.random(6, 200, 400);
        byte[] export = state.export();
        byte[] packed = Plans.packed(export);
        for (byte[] cut :
                List.of(Arrays.copyOf(export, export.length - 10), Arrays.copyOf(packed, packed.length / 2))) {
            assertThatThrownBy(() -> build(pipe(cut), Integer.MAX_VALUE))
                    .hasMessageContaining("send the same bytes again")
                    .hasMessageNotContainingAny("Export the state again", "opy the file");
        }
        // A pipe that breaks between two entries looks like a state that lacks slots.
        List<SyntheticState.Entry> slots = state.slotEntries();
        for (int count : new int[] {0, slots.size() - 1}) {
            byte[] cut = SyntheticState.export(state.accountEntries(), slots.subList(0, count));
            assertThatThrownBy(() -> build(pipe(cut), Integer.MAX_VALUE))
                    .hasMessageContaining("If a pipe broke, send the same bytes again");
        }
    }

    @Test
    void anotherExportThroughThePipeIsReadFromItsStart() {
        byte[] later = SyntheticState.random(6, 200, 400).export();
        later[TIME_AT]++;
        stop(pipe(later), 2);

        assertWhole(pipe(EXPORT));
        assertThat(passedOver).containsExactly(0L);
    }

    @Test
    void whatADamagedCopyHasBroughtIsNotUsedWithASoundOne() {
        byte[] damaged = EXPORT.clone();
        damaged[
                SyntheticState.export(
                                        STATE.accountEntries(),
                                        STATE.slotEntries().subList(0, 16_384))
                                .length
                        - 1] ^= 2;
        stop(pipe(damaged), 3);

        assertThatThrownBy(() -> build(pipe(EXPORT), Integer.MAX_VALUE))
                .hasMessageContaining("differs from what the interrupted build read");
        assertWhole(pipe(EXPORT));
    }

    @Test
    void lostFileMakesTheBuildReadFromTheStart() throws IOException {
        stop(pipe(EXPORT), 4);
        Files.delete(work().resolve("account-groups.records"));

        assertWhole(pipe(EXPORT));
        assertThat(passedOver).containsExactly(0L);
    }

    private void assertWhole(TableInput input) {
        BuildReport built = build(input, Integer.MAX_VALUE);
        assertThat(built.state()).isEqualTo(whole.state());
        assertThat(built.snapshot().digest()).isEqualTo(whole.snapshot().digest());
    }

    private void stop(TableInput input, int batches) {
        assertThatThrownBy(() -> build(input, batches)).hasMessage("stopped");
    }

    private Path work() {
        return folder.resolve("snapshot.unfinished/work");
    }

    private void appendHalfWrittenRecords() throws IOException {
        for (String name : Plans.names(work())) {
            Files.write(work().resolve(name), new byte[] {1, 2, 3}, StandardOpenOption.APPEND);
        }
    }

    /** Builds, saves after every batch, and stops once {@code batches} of them are read. */
    private BuildReport build(TableInput input, int batches) {
        StatePlan plan =
                new StatePlan(StateOrigin.of(input), Optional.empty(), Optional.empty(), true, 1, TableSizing.FORECAST);
        return SnapshotBuilder.build(
                SnapshotPlan.ofState(StateSnapshots.BLOCK, plan), folder.resolve("snapshot"), 2, new Stopping(batches));
    }

    private final class Stopping implements BuildListener {
        private int batches;

        Stopping(int batches) {
            this.batches = batches;
        }

        @Override
        public void progress(String table, Stage stage, long done, long total) {
            if (stage == Stage.READING && --batches == 0) {
                throw new IllegalStateException("stopped");
            }
        }

        @Override
        public void readingGoesOn(long entries) {
            passedOver.add(entries);
        }

        @Override
        public void placementFailed(String table, int attempt) {}

        @Override
        public void blockKnown(BlockInfo block) {}
    }

    /** Returns an input that has no length and cannot skip. */
    private static TableInput pipe(byte[] content) {
        return new TableInput() {
            @Override
            public String name() {
                return "pipe";
            }

            @Override
            public long bytes() {
                return 0;
            }

            @Override
            public InputStream open() {
                return new FilterInputStream(new ByteArrayInputStream(content)) {
                    @Override
                    public long skip(long bytes) throws IOException {
                        throw new IOException("Illegal seek");
                    }
                };
            }
        };
    }
}

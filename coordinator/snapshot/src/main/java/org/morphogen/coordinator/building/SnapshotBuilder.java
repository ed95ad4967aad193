package org.morphogen.coordinator.building;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.state.StateSummary;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Builds a snapshot in steps. The input is read once and written to disk as records: the pieces of tries for a whole
 * state, the entries for a custom table. Then, table by table, each record finds a row, the records are brought into
 * the order of the rows, and the chunks are written. The same plan gives the same bytes on any machine and with any
 * number of threads.
 *
 * <p>A build that stops goes on from its last finished step when the same plan is built again.
 */
public final class SnapshotBuilder {
    private SnapshotBuilder() {}

    /**
     * Builds a snapshot with one thread for each processor; see {@link #build(SnapshotPlan, Path, int, BuildListener)}.
     */
    public static BuildReport build(SnapshotPlan plan, Path output, BuildListener listener) {
        return build(plan, output, BuildWorkers.allProcessors(), listener);
    }

    /**
     * Builds a snapshot in the new folder {@code output}, which appears only once the snapshot is complete.
     *
     * @param threads number of threads, 1 to {@link BuildWorkers#MAX_THREADS}; one more reads the input
     * @throws MorphogenException REQUEST_INVALID for invalid input, with the first errors by line; SETTINGS_INVALID if
     *     {@code output} exists, the keys do not fit at the planned load, or code is missing; STORAGE_FAILED if files cannot
     *     be read or written; CAPACITY_LACKING if heap or disk are too small
     */
    public static BuildReport build(SnapshotPlan plan, Path output, int threads, BuildListener listener) {
        Optional<StateSummary> state;
        try (BuildWorkers workers = new BuildWorkers(threads);
                OutputFolder folder = OutputFolder.begin(output, plan.identity())) {
            state = build(plan, folder, workers, listener);
            folder.publish();
        } catch (UncheckedIOException e) {
            throw failed(output, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw failed(output, e);
        }
        return new BuildReport(SnapshotDirectory.open(output), state);
    }

    private static Optional<StateSummary> build(
            SnapshotPlan plan, OutputFolder folder, BuildWorkers workers, BuildListener listener) throws IOException {
        try {
            return new SnapshotBuild(plan, folder, workers, listener).run();
        } catch (MorphogenException e) {
            // A pipe may have broken. What it brings next time is compared with what was read.
            boolean fromPipe =
                    plan.state().filter(state -> state.state().isPipe()).isPresent();
            if (e.reason() == FailureReason.REQUEST_INVALID && !fromPipe) {
                // The input itself must change, so nothing built from it can be reused.
                folder.discard();
            }
            throw e;
        }
    }

    private static MorphogenException failed(Path output, IOException e) {
        String why = e instanceof ClosedByInterruptException ? "interrupted" : e.getMessage();
        return FailureReason.STORAGE_FAILED
                .because("Cannot build " + output + ": " + why
                        + ". Fix that, then rerun the command; it resumes from the last finished step.")
                .causedBy(e);
    }
}

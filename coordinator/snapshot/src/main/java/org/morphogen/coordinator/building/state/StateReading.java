package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.coordinator.building.journal.BuildJournal;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;

/**
 * Feeds a state to a {@link StateInputReader}. Reading mainnet is the longest step of a build, so from time to time its
 * progress is saved in the journal, and a stopped build resumes from there.
 *
 * @param limit the most that a group of leaves weighs
 * @param accountRows whether records for the table {@link StateTables#ACCOUNTS} are wanted
 * @param bytesPerSave uncompressed bytes of input between two checkpoints from which a build can resume
 */
public record StateReading(BuildFiles files, BuildJournal journal, int limit, boolean accountRows, long bytesPerSave) {
    /** The number changes when what is saved does, so that another version of Morphogen reads from the start. */
    private static final String STEP = "part of the state, form 1";

    /**
     * Reads a state to its end.
     *
     * @throws org.morphogen.failure.MorphogenException REQUEST_INVALID for a state that contradicts itself
     */
    public StateSummary read(StateSource source, BuildWorkers workers, BuildListener listener) throws IOException {
        Optional<SavedReading> saved = savedFor(source, listener);
        StateBatches batches =
                saved.isPresent() ? StateBatches.after(saved.get().place(), source) : new StateBatches(source);
        AtomicLong savedAt = new AtomicLong(
                saved.map(last -> last.place().bookmark().bytes()).orElse(0L));
        try (RecordWriters writers =
                        new RecordWriters(saved.map(SavedReading::files).orElse(Map.of()));
                StateInputReader reader = new StateInputReader(files, writers, limit)) {
            if (saved.isPresent()) {
                reader.restore(saved.get());
            }
            workers.inOrder(batches::next, batch -> BatchBuilder.build(batch, limit, accountRows), built -> {
                reader.take(built);
                Optional<StateBatches.Place> end = built.batch().end();
                if (end.isPresent() && end.get().bookmark().bytes() - savedAt.get() >= bytesPerSave) {
                    journal.done(STEP, reader.save(end.get()));
                    savedAt.set(end.get().bookmark().bytes());
                }
                listener.progress(built.batch().kind().text() + "s", Stage.READING, source.bytesRead(), source.bytes());
            });
            return reader.finish();
        }
    }

    /** Returns what a stopped build has left of this state, and moves the source there. */
    private Optional<SavedReading> savedFor(StateSource source, BuildListener listener) throws IOException {
        Optional<SavedReading> saved = journal.find(STEP, SavedReading.class);
        if (saved.isPresent() && !saved.get().fits(source, files.folder())) {
            journal.undo(STEP);
            listener.readingGoesOn(0);
            return Optional.empty();
        }
        saved.ifPresent(last -> listener.readingGoesOn(last.place().entries()));
        if (saved.isPresent() && !source.moveTo(saved.get().place().bookmark())) {
            journal.undo(STEP);
            throw FailureReason.REQUEST_INVALID.because(
                    "state: the input differs from what the interrupted build read, so one of the two is damaged."
                            + " Rerun the command; it will read from the start.");
        }
        return saved;
    }
}

package org.morphogen.coordinator.building;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.coordinator.building.journal.BuildJournal;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.disk.WriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of a snapshot that is being built. It gets its final name only when the snapshot is complete. Until then the
 * build writes to the folder {@code NAME.unfinished} beside it. If the build stops after some step is done, the folder
 * stays, and the next build of the same snapshot from the same input goes on from there. A lock on the file
 * {@code NAME.building} prevents two builds of the same snapshot. Not thread-safe.
 */
final class OutputFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutputFolder.class);

    /**
     * How often the shutdown hook tries to remove the temporary folder. One attempt may fail, because threads of the
     * interrupted build may still create files in it.
     */
    private static final int REMOVAL_ATTEMPTS = 100;

    private final Path target;
    private final WriteLock lock;
    private final Path unfinished;
    private final Thread shutdownHook =
            Thread.ofPlatform().name("remove-unfinished-build").unstarted(this::removeAtShutdown);
    private Optional<BuildJournal> journal = Optional.empty();
    private volatile boolean useless;

    private OutputFolder(Path target, WriteLock lock) {
        this.target = target;
        this.lock = lock;
        this.unfinished = target.resolveSibling(target.getFileName() + ".unfinished");
    }

    /**
     * Opens the temporary folder of a build. Fails with SETTINGS_INVALID if {@code output} exists already, and with
     * CHANGE_IN_PROGRESS if another build is writing it.
     *
     * @param plan a text that differs for builds with different results
     */
    static OutputFolder begin(Path output, String plan) throws IOException {
        Path target = output.toAbsolutePath().normalize();
        Path parent = target.resolveSibling(".").normalize();
        refuseExisting(target);
        Files.createDirectories(parent);
        WriteLock lock = WriteLock.take(parent.resolve(target.getFileName() + ".building"), target);
        OutputFolder folder = new OutputFolder(target, lock);
        try {
            // Comes before the folder is created, or a build that is interrupted in between would leave it behind.
            Runtime.getRuntime().addShutdownHook(folder.shutdownHook);
            folder.open(plan);
            return folder;
        } catch (IOException | RuntimeException e) {
            lock.close();
            folder.unregisterShutdownHook();
            throw e;
        }
    }

    /** Takes over what an earlier build of the same plan has left, or begins with nothing. */
    private void open(String plan) throws IOException {
        Path planFile = unfinished.resolve("plan");
        // A build may have been killed while it removed this folder.
        boolean isWhole = Files.exists(planFile) && Files.exists(snapshot()) && Files.exists(work());
        if (!isWhole || !Files.readString(planFile).equals(plan)) {
            WorkFolder.remove(unfinished);
            Files.createDirectories(snapshot());
            Files.createDirectories(work());
            Files.writeString(planFile, plan);
        }
        journal = Optional.of(new BuildJournal(journalFile()));
    }

    private Path journalFile() {
        return unfinished.resolve("journal");
    }

    /** Returns the folder to which the build writes the snapshot's files. */
    Path snapshot() {
        return unfinished.resolve("snapshot");
    }

    /** Returns the folder for files that the snapshot does not have. */
    Path work() {
        return unfinished.resolve("work");
    }

    /** Returns the journal of the finished steps. */
    BuildJournal journal() {
        return journal.orElseThrow();
    }

    /** Makes {@link #close} remove everything: resuming would be pointless. */
    void discard() {
        useless = true;
    }

    /** Gives the snapshot its final name. All files in it must have been synced to disk. */
    void publish() throws IOException {
        refuseExisting(target);
        DurableFile.moveTree(snapshot(), target);
        useless = true;
    }

    /** Removes the temporary folder unless a later build can go on from there, and releases the lock. */
    @Override
    public void close() throws IOException {
        try {
            journal().close();
            if (isUseless()) {
                WorkFolder.remove(unfinished);
            }
        } finally {
            lock.close();
            unregisterShutdownHook();
        }
    }

    private boolean isUseless() {
        return useless || !BuildJournal.hasSteps(journalFile());
    }

    private void unregisterShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            LOG.debug("The process is shutting down, which removes {} as well", unfinished);
        }
    }

    private void removeAtShutdown() {
        for (int attempt = 0; attempt < REMOVAL_ATTEMPTS && isUseless() && Files.exists(unfinished); attempt++) {
            try {
                WorkFolder.remove(unfinished);
            } catch (IOException | UncheckedIOException e) {
                LOG.debug("{} is still being written to", unfinished, e);
            }
        }
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("The lock of {} could not be removed: {}", target, e.toString());
        }
    }

    private static void refuseExisting(Path target) {
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "out: " + target + " already exists and will not be overwritten; specify another folder.");
        }
    }
}

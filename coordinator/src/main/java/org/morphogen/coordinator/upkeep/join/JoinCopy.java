package org.morphogen.coordinator.upkeep.join;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one snapshot that a coordinator has saved for joins. Its folder's time of modification is that of its last use,
 * so both survive a restart. One thread saves and deletes; any may read.
 */
public final class JoinCopy {
    static final Duration MAX_UNUSED = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(JoinCopy.class);

    /** A node on the same disk needs a part of the matrix for its log, and room for a checkpoint. */
    private static final int RESERVED_PART = 4;

    private final Path folder;
    private final LongSupplier freeBytes;
    private final InstantSource clock;
    private volatile Optional<SnapshotDirectory> snapshot = Optional.empty();

    /** Takes over what the folder holds. */
    public JoinCopy(Path folder, LongSupplier freeBytes, InstantSource clock) {
        this.folder = folder;
        this.freeBytes = freeBytes;
        this.clock = clock;
        try {
            snapshot = Optional.of(SnapshotDirectory.open(folder));
        } catch (MorphogenException e) {
            delete();
        }
    }

    Optional<SnapshotDirectory> snapshot() {
        return snapshot;
    }

    /** Fails with CAPACITY_LACKING unless the party can go on with a copy on its disk. */
    void requireRoom(long matrixBytes) {
        long needed = matrixBytes + matrixBytes / RESERVED_PART;
        long free = freeBytes.getAsLong();
        if (free < needed) {
            throw FailureReason.CAPACITY_LACKING.because(
                    "This party must save its rows for the join, and its disk lacks "
                            + new ByteSize(needed - free).display() + " for that.");
        }
    }

    /** Replaces the copy by what the writer saves. */
    void save(Consumer<SnapshotTarget> writer) {
        delete();
        writer.accept(SnapshotTarget.folder(folder));
        noteUse();
        snapshot = Optional.of(SnapshotDirectory.open(folder));
    }

    void noteUse() {
        if (!folder.toFile().setLastModified(clock.millis())) {
            LOG.debug("Cannot update the modification time of {}", folder);
        }
    }

    boolean isUnused() {
        return clock.millis() - folder.toFile().lastModified() > MAX_UNUSED.toMillis();
    }

    /** Deletes the manifest first, so that a crash leaves nothing that looks whole. */
    public void delete() {
        snapshot = Optional.empty();
        try {
            DurableFile.delete(folder.resolve(Manifest.FILE));
            WorkFolder.remove(folder);
        } catch (IOException e) {
            LOG.warn("{} could not be removed: {}", folder, e.toString());
        }
    }
}

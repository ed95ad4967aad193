package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Where a fetch writes.
 *
 * @param target the folder that appears once the snapshot is whole
 */
public record FetchFolder(Path target) {
    public FetchFolder {
        target = target.toAbsolutePath().normalize();
    }

    /** Returns the folder in which the files gather. */
    Path unfinished() {
        return target.resolveSibling(target.getFileName() + SnapshotFetch.UNFINISHED);
    }

    /** Fails with SETTINGS_INVALID if the target exists. */
    public void requireNew() {
        if (Files.exists(target)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "out: " + target + " already exists and will not be overwritten; specify another folder.");
        }
    }

    /** Returns the digest of the snapshot that an earlier fetch has begun; empty without a valid manifest. */
    public Optional<Bytes32> begun() {
        try {
            return Optional.of(SnapshotDirectory.open(unfinished()).digest());
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.STORAGE_FAILED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Deletes what was fetched, unless it is known to be of this snapshot. */
    void keepOnly(Bytes32 digest) throws IOException {
        if (!begun().equals(Optional.of(digest))) {
            WorkFolder.remove(unfinished());
        }
    }
}

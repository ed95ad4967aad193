package org.morphogen.coordinator.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/**
 * Keeps the files of snapshots, each under the name of its snapshot. The manifest comes last, so a snapshot is whole if it
 * has one. Thread-safe.
 */
public interface SnapshotStore {
    /**
     * A snapshot in the store.
     *
     * @param whole whether all of its files are there
     * @param changed when its manifest was stored, or else any of its files
     */
    record Stored(String name, boolean whole, Instant changed) {}

    /**
     * Opens the store at an address: {@code s3://BUCKET/PREFIX}, or else a folder's path. Fails with SETTINGS_INVALID if it
     * is none.
     */
    static SnapshotStore at(String address) {
        if (!address.startsWith(S3Store.SCHEME)) {
            return new FolderStore(Path.of(address));
        }
        try {
            return S3Store.open(new URI(address));
        } catch (URISyntaxException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because(address + " is not a valid bucket URL: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /** Returns why the store cannot be used, where this machine can tell without a connection. */
    default Optional<String> absence() {
        return Optional.empty();
    }

    /**
     * Returns all snapshots whose names begin like this, whole or not, in any order. There may be much else in the same
     * place, which is not looked at.
     */
    List<Stored> list(String beginning) throws IOException;

    /** Stores a file of a snapshot, in place of one of that name. */
    void put(String snapshot, String file, Path content) throws IOException;

    /** Opens a file of a snapshot at some byte; throws NoSuchFileException if it is not there. */
    InputStream open(String snapshot, String file, long from) throws IOException;

    /** Deletes a snapshot, its manifest first. */
    void delete(String snapshot) throws IOException;
}

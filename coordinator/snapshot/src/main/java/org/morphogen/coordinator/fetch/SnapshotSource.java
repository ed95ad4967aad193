package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.io.InputStream;

/** Where a snapshot's files come from. Its text, followed by a file's name, tells people where that is. Thread-safe. */
public interface SnapshotSource {
    /** Returns the snapshot at an address: a URL that begins with {@code https:}, {@code file:} or {@code s3:}, or a path. */
    static SnapshotSource at(String address) {
        return address.startsWith("s3:") ? BucketSource.at(address) : SnapshotAddress.of(address);
    }

    /**
     * Opens a file at some byte.
     *
     * @throws IOException if trying again may help; reading may throw it too
     * @throws org.morphogen.failure.MorphogenException if this source does not give the file
     */
    InputStream open(String file, long from) throws IOException;
}

package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.io.InputStream;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.failure.FailureReason;

/** A snapshot in a bucket, such as a backup. */
record BucketSource(SnapshotStore store, String snapshot) implements SnapshotSource {
    /** Returns the snapshot {@code s3://BUCKET/PREFIX/SNAPSHOT}, where the prefix may be missing. */
    static BucketSource at(String address) {
        String folder = address.replaceAll("/+$", "");
        int name = folder.lastIndexOf('/');
        if (name < "s3://b".length()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "URL: " + address + " has no snapshot name; expected s3://BUCKET/SNAPSHOT.");
        }
        return new BucketSource(SnapshotStore.at(folder.substring(0, name)), folder.substring(name + 1));
    }

    @Override
    public InputStream open(String file, long from) throws IOException {
        return store.open(snapshot, file, from);
    }

    @Override
    public String toString() {
        return store + snapshot + "/";
    }
}

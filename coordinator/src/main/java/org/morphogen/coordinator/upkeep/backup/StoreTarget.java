package org.morphogen.coordinator.upkeep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;

/**
 * Sends a snapshot to a store, file by file. So this machine's disk has no more than one chunk of each shard at a time.
 *
 * @param snapshot the snapshot's name in the store
 */
record StoreTarget(SnapshotStore store, String snapshot) implements SnapshotTarget {
    @Override
    public void take(Path folder, String file) throws IOException {
        Path whole = folder.resolve(file);
        store.put(snapshot, file, whole);
        Files.delete(whole);
    }

    @Override
    public void finish(Path folder) {}

    @Override
    public String toString() {
        return store + "/" + snapshot;
    }
}

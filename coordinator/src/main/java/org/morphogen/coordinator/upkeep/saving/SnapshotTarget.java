package org.morphogen.coordinator.upkeep.saving;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.DurableFile;

/** Where the files of a saved snapshot go. */
public interface SnapshotTarget {
    /**
     * Takes a file that is whole and will not change; the manifest comes last. Called on several threads.
     *
     * @param folder where the files are written
     * @param file its name, which may begin with other folders
     */
    void take(Path folder, String file) throws IOException;

    /** Takes the folder once all files were taken. */
    void finish(Path folder) throws IOException;

    /** Returns a new folder beside the saver's work folder, which appears when the snapshot is whole. */
    static SnapshotTarget folder(Path target) {
        if (Files.exists(target)) {
            throw FailureReason.REQUEST_INVALID.because(
                    "snapshot: " + target + " already exists. Choose another name.");
        }
        return new SnapshotTarget() {
            @Override
            public void take(Path folder, String file) {}

            @Override
            public void finish(Path folder) throws IOException {
                DurableFile.moveTree(folder, target);
            }

            @Override
            public String toString() {
                return target.toString();
            }
        };
    }
}

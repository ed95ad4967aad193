package org.morphogen.deploy.demo;

import java.io.IOException;
import java.nio.file.Path;
import org.morphogen.runtime.disk.WorkFolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the folder with the demo's files. */
final class FolderRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(FolderRemoval.class);

    private FolderRemoval() {}

    /** Deletes a folder with its content. If something cannot be deleted, logs a warning and leaves the rest. */
    static void remove(Path folder) {
        try {
            WorkFolder.remove(folder);
        } catch (IOException e) {
            LOG.warn("Could not remove {}: {}", folder, e.getMessage());
        }
    }
}

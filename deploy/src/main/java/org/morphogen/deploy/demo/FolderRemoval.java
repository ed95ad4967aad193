package org.morphogen.deploy.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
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

    static void removeAllButLogs(Path folder) {
        try (Stream<Path> inside = Files.walk(folder)) {
            List<Path> all = inside.toList();
            List<Path> logs = all.stream()
                    .filter(file -> file.toString().endsWith(".log"))
                    .toList();
            for (Path one : all.reversed()) {
                if (!one.equals(folder) && logs.stream().noneMatch(log -> log.startsWith(one))) {
                    Files.deleteIfExists(one);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Could not clear {}: {}", folder, e.getMessage());
        }
    }
}

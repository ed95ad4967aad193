package org.morphogen.runtime.disk;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder for files that nobody needs afterwards. It is removed when closed, and when the process is asked to end. */
public final class WorkFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkFolder.class);

    private final Path path;
    private final Thread shutdownHook =
            Thread.ofPlatform().name("remove-work-folder").unstarted(this::removeAtShutdown);

    private WorkFolder(Path path) {
        this.path = path;
    }

    /** Creates a folder whose name begins like this. */
    public static WorkFolder in(Path parent, String name) throws IOException {
        WorkFolder folder = new WorkFolder(Files.createTempDirectory(parent, name));
        Runtime.getRuntime().addShutdownHook(folder.shutdownHook);
        return folder;
    }

    public Path path() {
        return path;
    }

    private void removeAtShutdown() {
        try {
            remove(path);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} could not be removed: {}", path, e.toString());
        }
    }

    /** Removes a folder and its contents; does nothing if it does not exist. */
    public static void remove(Path folder) throws IOException {
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            // Guava's own message names neither the file nor the cause.
            throw e.getSuppressed().length > 0 && e.getSuppressed()[0] instanceof IOException first ? first : e;
        }
    }

    @Override
    public void close() throws IOException {
        remove(path);
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            LOG.debug("The process is shutting down, which removes {} as well", path);
        }
    }
}

package org.morphogen.coordinator.round;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.WorkFolder;

/** Where publications are while a coordinator passes them on: a limited number at once. Thread-safe. */
public final class PublicationFolder {
    private static final int MAX_FILES = 64;

    private final Path path;
    private final Semaphore free = new Semaphore(MAX_FILES);

    /** Creates the object, and removes what a process that has ended had not passed on yet. */
    public PublicationFolder(Path path) {
        this.path = path;
        remove();
    }

    private void remove() {
        try {
            WorkFolder.remove(path);
        } catch (IOException e) {
            throw PublicationFile.failed(path, e);
        }
    }

    /**
     * Returns an empty file for up to {@code maxBytes}, which the caller closes; fails with BUSY while there are too
     * many.
     */
    PublicationFile create(long maxBytes) {
        if (!free.tryAcquire()) {
            throw FailureReason.BUSY.because(
                    "This coordinator is already forwarding " + MAX_FILES + " publications. Try again later.");
        }
        try {
            if (Files.isRegularFile(path)) {
                remove();
            }
            return new PublicationFile(path, maxBytes, free::release);
        } catch (RuntimeException e) {
            free.release();
            throw e;
        }
    }
}

package org.morphogen.deploy.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all commands that run a server share: they check the settings file, and close the server when the process ends.
 */
final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);

    private ServerProcess() {}

    /** Waits until the process is asked to end, and then closes the server. */
    static void run(Termination termination, Runnable close) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> closeQuietly(close), "shutdown"));
        SystemdNotifier.ready();
        try {
            termination.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeQuietly(Runnable close) {
        SystemdNotifier.stopping();
        try {
            close.run();
        } catch (RuntimeException e) {
            LOG.warn("Closing the server failed: {}", e.toString());
        }
    }

    /** Waits until a server has ended. */
    @FunctionalInterface
    interface Termination {
        void await() throws InterruptedException;
    }

    /** Returns the path of a settings file; fails with SETTINGS_INVALID if the file does not exist. */
    static Path requireFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw FailureReason.SETTINGS_INVALID.because("There is no settings file " + file.toAbsolutePath() + ".");
        }
        return file;
    }
}

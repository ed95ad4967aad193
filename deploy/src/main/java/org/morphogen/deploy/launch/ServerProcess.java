package org.morphogen.deploy.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * What all commands that run a server share: they check the settings file, and close the server when the process ends.
 */
final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);

    @Option(
            names = "--exit-with",
            hidden = true,
            paramLabel = "PID",
            description = "End when the process with this id ends, which is the one that started this server.")
    private long ownerPid = -1;

    /** Waits until the process is asked to end, and then closes the server. */
    void run(Termination termination, Runnable close) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> closeQuietly(close), "shutdown"));
        SystemdNotifier.ready();
        endWithOwner();
        try {
            termination.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends this process with the one that {@code --exit-with} names, if any. */
    void endWithOwner() {
        if (ownerPid < 0) {
            return;
        }
        ProcessHandle owner = ProcessHandle.of(ownerPid)
                .orElseThrow(() ->
                        FailureReason.SETTINGS_INVALID.because("--exit-with: process " + ownerPid + " does not run."));
        var _ = owner.onExit().thenRun(() -> {
            LOG.info("The process that started this server has ended; ending too.");
            System.exit(0);
        });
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

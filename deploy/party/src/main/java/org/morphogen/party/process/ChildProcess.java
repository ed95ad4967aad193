package org.morphogen.party.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;

/**
 * A server process that this JVM has started with the {@code morphogen} script. It writes its output to a log file. It
 * ends with this JVM, even after a crash: a shutdown hook of its owner stops it, and it exits by itself when it notices
 * that this JVM is gone.
 */
public final class ChildProcess {
    private static final int GRACE_SECONDS = 10;
    private static final int TAIL_LINES = 15;

    private final String name;
    private final Path log;
    private final Process process;
    private volatile boolean killed;

    private ChildProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /** Starts {@code morphogen ARGUMENTS} and appends its output to {@code log}. */
    public static ChildProcess start(Path launcher, String name, Path log, List<String> arguments) {
        ProcessBuilder builder =
                builder(launcher, arguments).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            return new ChildProcess(name, log, process);
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot start " + name + " with " + launcher + ".")
                    .causedBy(e);
        }
    }

    /** Prepares {@code morphogen ARGUMENTS} with this JVM's Java, jars and lifetime, and one stream for all output. */
    public static ProcessBuilder builder(Path launcher, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(arguments);
        command.add("--exit-with=" + ProcessHandle.current().pid());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MORPHOGEN_NO_BUILD", "1");
        builder.environment().put("MORPHOGEN_JAVA_HOME", System.getProperty("java.home"));
        // Only the main process speaks for a systemd service.
        builder.environment().remove("NOTIFY_SOCKET");
        return builder;
    }

    /** Returns the name of the process for messages. */
    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Fails with UNAVAILABLE if the process has ended; the message contains the end of its log. */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw FailureReason.UNAVAILABLE.because(
                    name + " exited with code " + process.exitValue() + ". The end of " + log + ":\n" + tail());
        }
    }

    /** Asks the process to end, and kills it if it is still running after {@value #GRACE_SECONDS} seconds. */
    public void stop() {
        process.destroy();
        awaitEnd();
    }

    /** Kills the process at once, like a power cut (SIGKILL). */
    public void kill() {
        killed = true;
        process.destroyForcibly();
        awaitEnd();
    }

    public boolean wasKilled() {
        return killed;
    }

    /** Asks the process to end, and does not wait for it. */
    public void requestStop() {
        process.destroy();
    }

    private void awaitEnd() {
        try {
            if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private String tail() {
        try {
            List<String> lines = Files.readAllLines(log, StandardCharsets.UTF_8);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())) + "\n";
        } catch (IOException e) {
            return "(unreadable)\n";
        }
    }
}

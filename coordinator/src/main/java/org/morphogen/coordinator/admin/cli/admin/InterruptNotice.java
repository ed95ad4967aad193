package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;

/**
 * Informs an operator who interrupts {@code admin publish} that the publication continues without the command. Uses a
 * shutdown hook of the JVM, which is removed on close. Thread-safe.
 */
final class InterruptNotice implements AutoCloseable {
    private final PrintWriter err;
    private final Thread atExit = Thread.ofPlatform().name("interrupt-notice").unstarted(this::print);
    private volatile long generation;

    InterruptNotice(PrintWriter err) {
        this.err = err;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /**
     * Sets the number of the generation that is being published. Before that, an interrupted command prints no notice.
     */
    void publishing(long number) {
        generation = number;
    }

    @Override
    public void close() {
        generation = 0;
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException ignored) {
            // A shutdown hook cannot be removed once the JVM is shutting down. That does no harm: it prints nothing
            // while the generation is 0.
        }
    }

    private void print() {
        long number = generation;
        if (number > 0) {
            err.println();
            err.println(
                    ("The publication of generation %1$d continues in the background. Rerun the command to follow it;"
                                    + " 'morphogen admin abandon %1$d' cancels it.")
                            .formatted(number));
            err.flush();
        }
    }
}

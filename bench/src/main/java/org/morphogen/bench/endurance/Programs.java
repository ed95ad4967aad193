package org.morphogen.bench.endurance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.morphogen.failure.FailureReason;

/** Runs the tools that the benchmark needs. */
final class Programs {
    private Programs() {}

    /** Returns what a command prints; fails with UNAVAILABLE unless it succeeds. */
    static String output(String... command) throws InterruptedException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw FailureReason.UNAVAILABLE.because(String.join(" ", command) + " failed: " + printed);
            }
            return printed;
        } catch (IOException e) {
            throw FailureReason.UNAVAILABLE
                    .because("This benchmark needs " + command[0] + "; install it.")
                    .causedBy(e);
        }
    }
}

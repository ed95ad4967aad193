package org.morphogen.coordinator.admin.cli.admin;

import org.morphogen.runtime.cli.FailureHandler;
import picocli.CommandLine;

/** Runs {@code morphogen admin} as a process of its own. */
final class AdminMain {
    private AdminMain() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new AdminCommand())
                .setExecutionExceptionHandler(new FailureHandler())
                .execute(args));
    }
}

package org.morphogen.bench.launch;

import org.morphogen.runtime.cli.FailureHandler;
import picocli.CommandLine;

/** The entry point of {@code morphogen bench}. */
public final class Main {
    private Main() {}

    /** Runs one benchmark and exits with its exit code. */
    public static void main(String[] arguments) {
        org.morphogen.deploy.launch.Main.bridgeLogs();
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(new FailureHandler());
    }
}

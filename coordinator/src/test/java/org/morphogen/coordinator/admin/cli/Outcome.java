package org.morphogen.coordinator.admin.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import org.morphogen.runtime.cli.FailureHandler;
import picocli.CommandLine;

/** The exit code and the output of a command. */
record Outcome(int exitCode, String out, String err) {
    /** Runs a command within this process. */
    static Outcome of(Object command, Object... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = commandLine(command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Arrays.stream(args).map(Object::toString).toArray(String[]::new));
        return new Outcome(exitCode, out.toString(), err.toString());
    }

    /** Returns a command line that reports failures as the program does. */
    static CommandLine commandLine(Object command) {
        return new CommandLine(command).setExecutionExceptionHandler(new FailureHandler());
    }
}

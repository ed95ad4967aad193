package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.morphogen.runtime.cli.FailureHandler;
import picocli.CommandLine;

/** A finished run of {@code morphogen admin} within this process: its exit code, and what it printed. */
public record AdminRun(int exit, String out, String err) {
    /** Runs the command with these arguments. */
    public static AdminRun of(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = new CommandLine(new AdminCommand())
                .setExecutionExceptionHandler(new FailureHandler())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new AdminRun(exit, out.toString(), err.toString());
    }
}

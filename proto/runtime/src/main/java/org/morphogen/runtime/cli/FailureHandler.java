package org.morphogen.runtime.cli;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Prints why a command failed and what to do about it on the error stream, never a stack trace, and returns the exit
 * code. Set it once, on the root command. Stateless.
 */
public final class FailureHandler implements CommandLine.IExecutionExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FailureHandler.class);

    public FailureHandler() {}

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        LOG.debug("{} failed", command.getCommandName(), failure);
        MorphogenException shown = failure instanceof MorphogenException known
                ? known
                : FailureReason.INTERNAL.because("Unexpected failure: " + failure + ".");
        print(shown, command);
        return shown.reason() == FailureReason.SETTINGS_INVALID
                ? ExitCode.USAGE
                : command.getCommandSpec().exitCodeOnExecutionException();
    }

    public static void print(MorphogenException failure, CommandLine command) {
        command.getErr().println(command.getColorScheme().errorText("error: " + failure.explain()));
        command.getErr().flush();
    }
}

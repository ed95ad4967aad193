package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.function.Function;
import org.morphogen.protocol.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The parameter, the help and the output of the commands that change one generation. picocli sets the fields. */
@Command(
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: generation, state, snapshot, snapshotDigest, blockNumber, blockHash, stateRoot, problem.")
final class GenerationChange {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @ParentCommand
    private AdminCommand admin = new AdminCommand();

    @Parameters(
            paramLabel = "GENERATION",
            description = "Its number, as 'admin status' and 'admin generations' show it.")
    private long number;

    /** Returns the number of the generation to change. */
    long number() {
        return number;
    }

    /** Sends the request to the party's leader, prints the changed generation, and returns the exit code. */
    int request(
            Function<AdminServiceBlockingStub, GenerationInfo> request,
            Function<AdminReports.Generation, String> toText) {
        GenerationInfo changed = admin.options().client(spec, TIMEOUT).askLeader(request);
        admin.options().output(spec).print(AdminReports.Generation.of(changed), toText);
        return ExitCode.OK;
    }
}

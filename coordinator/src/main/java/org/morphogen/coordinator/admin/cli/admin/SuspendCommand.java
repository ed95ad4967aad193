package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.RemoveResponse;
import org.morphogen.protocol.v1.SuspendRequest;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin suspend}. picocli sets the fields. */
@Command(
        name = "suspend",
        mixinStandardHelpOptions = true,
        description = {
            "Take a machine out of service, so that it can be switched off and return later. Lookups continue.",
            "The others first take over its rows and its vote. That goes on if this command is interrupted."
        },
        footer = "JSON: node, suspended.")
final class SuspendCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofDays(1);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "MACHINE", description = "A machine's public name, or its node's id.")
    private String machine = "";

    @Option(names = "--undo", description = "Return it to service. This also ends a removal that still waits.")
    private boolean undo;

    /** The JSON document. */
    record Outcome(String node, boolean suspended) {}

    @Override
    public Integer call() throws InterruptedException {
        SuspendRequest request =
                SuspendRequest.newBuilder().setMachine(machine).setUndo(undo).build();
        SupervisorClient supervisor = admin.options().supervisor(TIMEOUT);
        RemoveResponse done = supervisor.await(
                stub -> stub.suspend(request),
                System.nanoTime() + supervisor.timeout().toNanos(),
                admin.spec().commandLine().getErr());
        admin.output()
                .print(
                        new Outcome(done.getNodeId(), !undo),
                        _ -> machine
                                + (undo
                                        ? " is in service, and takes its share of the rows."
                                        : " is out of service, and may be switched off."));
        return ExitCode.OK;
    }
}

package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.RefoundRequest;
import org.morphogen.protocol.v1.RemoveRequest;
import org.morphogen.protocol.v1.RemoveResponse;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin remove}. picocli sets the fields. */
@Command(
        name = "remove",
        mixinStandardHelpOptions = true,
        description = {
            "Remove machines from the party, whether they run or not. Lookups continue.",
            "The others first copy their rows. The removal goes on if this command is interrupted."
        },
        footer = "JSON: removed, a list of node ids.")
final class RemoveCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofDays(1);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "MACHINE", arity = "0..*", description = "A machine's public name, or its node's id.")
    private List<String> machines = new ArrayList<>();

    @Option(names = "--force", description = "Remove it even if no other machine has its rows.")
    private boolean force;

    @Option(
            names = "--refound",
            description = "ZooKeeper has lost its quorum for good: found a new ensemble on this machine. Name all"
                    + " machines that are lost.")
    private boolean refound;

    /** The JSON document. */
    record Removed(List<String> removed) {}

    @Override
    public Integer call() throws InterruptedException {
        if (machines.isEmpty() && !refound) {
            throw new ParameterException(admin.spec().commandLine(), "Missing required parameter: 'MACHINE'");
        }
        SupervisorClient supervisor = admin.options().supervisor(TIMEOUT);
        long untilNanos = System.nanoTime() + supervisor.timeout().toNanos();
        if (refound) {
            var _ = supervisor.ask(stub -> stub.refound(
                    RefoundRequest.newBuilder().addAllLost(machines).build()));
        }
        List<String> removed = new ArrayList<>();
        for (String machine : machines) {
            removed.add(remove(supervisor, machine, untilNanos));
        }
        admin.output().print(new Removed(removed), this::text);
        return ExitCode.OK;
    }

    /** Goes on by the node's id, since a replacement may take the name meanwhile. */
    private String remove(SupervisorClient supervisor, String machine, long untilNanos) throws InterruptedException {
        RemoveResponse last = RemoveResponse.newBuilder().setNodeId(machine).build();
        while (true) {
            RemoveRequest request = RemoveRequest.newBuilder()
                    .setMachine(last.getNodeId())
                    .setForce(force)
                    .build();
            RemoveResponse now = supervisor.ask(stub -> stub.remove(request));
            if (now.getWaiting().isEmpty()) {
                return now.getNodeId();
            }
            if (!now.getWaiting().equals(last.getWaiting())) {
                admin.spec().commandLine().getErr().println(now.getWaiting());
                admin.spec().commandLine().getErr().flush();
            }
            if (System.nanoTime() - untilNanos >= 0) {
                throw FailureReason.DEADLINE_PASSED
                        .because("The removal has not finished in time. " + now.getWaiting())
                        .advising("Repeat the command to wait for it.");
            }
            last = now;
            Thread.sleep(PAUSE);
        }
    }

    private String text(Removed done) {
        return done.removed().isEmpty()
                ? "This machine has founded a new ensemble."
                : "Removed " + String.join(", ", machines)
                        + ". The party has a new join token, and all member tokens are void.";
    }
}

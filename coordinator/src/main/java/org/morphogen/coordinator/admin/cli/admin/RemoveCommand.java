package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "MACHINE", arity = "0..*", description = "A machine's public name, or its node's id.")
    private List<String> machines = new ArrayList<>();

    @Option(
            names = "--force",
            description =
                    "Shut it out at once, even if no other machine has its rows. Name all machines that are away too.")
    private boolean force;

    @Option(
            names = "--refound",
            description = "ZooKeeper has lost its quorum for good: found a new ensemble without the machines. Name all"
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
        // A replacement may take a name meanwhile, so only the first request for each machine has names.
        List<RemoveResponse> done = new ArrayList<>();
        List<RemoveResponse> begun = machines.stream()
                .map(machine -> supervisor.ask(stub -> stub.remove(request(machine, machines))))
                .toList();
        List<String> ids = begun.stream().map(RemoveResponse::getNodeId).toList();
        for (String id : ids) {
            done.add(supervisor.await(
                    stub -> stub.remove(request(id, ids)),
                    untilNanos,
                    admin.spec().commandLine().getErr()));
        }
        admin.output().print(new Removed(ids), _ -> text(done));
        return ExitCode.OK;
    }

    private RemoveRequest request(String machine, List<String> all) {
        return RemoveRequest.newBuilder()
                .setMachine(machine)
                .addAllTogether(
                        all.stream().filter(other -> !other.equals(machine)).toList())
                .setForce(force)
                .build();
    }

    private String text(List<RemoveResponse> done) {
        if (done.isEmpty()) {
            return "The machine with the newest records founds a new ensemble within a minute.";
        }
        List<String> freed = done.stream()
                .map(RemoveResponse::getFreedName)
                .filter(name -> !name.isEmpty())
                .toList();
        return "Removed " + String.join(", ", machines)
                + ". The party has a new join token, and all member tokens are void."
                + (freed.isEmpty()
                        ? ""
                        : "%nPoint %s at a replacement, or delete that from DNS: the removed machine can still answer there as your party."
                                .formatted(String.join(" and ", freed)));
    }
}

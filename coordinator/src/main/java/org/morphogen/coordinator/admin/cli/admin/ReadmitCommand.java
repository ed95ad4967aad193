package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.ReadmitRequest;
import org.morphogen.protocol.v1.ReadmitResponse;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin readmit}: lets a node that was shut out serve again. picocli sets the fields. */
@Command(
        name = "readmit",
        mixinStandardHelpOptions = true,
        description = {
            "Let a node that has answered wrongly serve again, once its machine is mended.",
            "This ends its problems NODE_SHUT_OUT and REPAIRS_RECUR. If it still answers wrongly, it is shut out again."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: faulty, a list of the nodes that are still known to answer wrongly.")
final class ReadmitCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "NODE", description = "The node's id.")
    private String node = "";

    /** The JSON document. */
    record Readmitted(List<String> faulty) {}

    @Override
    public Integer call() {
        ReadmitRequest request = ReadmitRequest.newBuilder().setNodeId(node).build();
        ReadmitResponse done = admin.client(TIMEOUT).askLeader(stub -> stub.readmit(request));
        admin.output().print(new Readmitted(done.getFaultyList()), this::text);
        return ExitCode.OK;
    }

    private String text(Readmitted done) {
        return "Node " + node + " is readmitted, and serves once it has caught up."
                + (done.faulty().isEmpty() ? "" : " Still faulty: " + String.join(", ", done.faulty()) + ".");
    }
}

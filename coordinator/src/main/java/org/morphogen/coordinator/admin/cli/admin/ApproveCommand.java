package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.ApproveRequest;
import org.morphogen.protocol.v1.ApproveResponse;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin approve}: lets a new node take part. picocli sets the fields. */
@Command(
        name = "approve",
        mixinStandardHelpOptions = true,
        description = {
            "Let a new node take part, where coordinators have the setting 'admission: approved'.",
            "'morphogen admin nodes' says WAITING for a node that needs this."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: approved, a list of all nodes that are approved.")
final class ApproveCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "NODE", description = "The node's id.")
    private String node = "";

    @Option(names = "--undo", description = "Revoke the approval. The node must hold nothing; drain it first.")
    private boolean undo;

    /** The JSON document. */
    record Approved(List<String> approved) {}

    @Override
    public Integer call() {
        ApproveRequest request =
                ApproveRequest.newBuilder().setNodeId(node).setUndo(undo).build();
        ApproveResponse done = admin.client(TIMEOUT).askLeader(stub -> stub.approve(request));
        admin.output().print(new Approved(done.getApprovedList()), ApproveCommand::text);
        return ExitCode.OK;
    }

    private static String text(Approved approved) {
        return approved.approved().isEmpty()
                ? "No node is approved."
                : "Approved: " + String.join(", ", approved.approved()) + ".";
    }
}

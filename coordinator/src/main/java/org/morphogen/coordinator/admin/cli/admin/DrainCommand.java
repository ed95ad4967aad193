package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.DrainRequest;
import org.morphogen.protocol.v1.DrainResponse;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin drain}: empties a node, so that it can be switched off. picocli sets the fields. */
@Command(
        name = "drain",
        mixinStandardHelpOptions = true,
        description = {
            "Move everything that a node holds to others, so that it can be switched off. Lookups" + " continue.",
            "'morphogen admin nodes' says DRAINED once it is empty; 'morphogen admin plan' shows beforehand what"
                    + " would move."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:started; the node is emptied in the background", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: draining, a list of all nodes that are being drained, or have been.")
final class DrainCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "NODE", description = "The node's id.")
    private String node = "";

    @Option(names = "--undo", description = "Return the node to service.")
    private boolean undo;

    /** The JSON document. */
    record Drained(List<String> draining) {}

    @Override
    public Integer call() {
        DrainRequest request =
                DrainRequest.newBuilder().setNodeId(node).setUndo(undo).build();
        DrainResponse done = admin.client(TIMEOUT).askLeader(stub -> stub.drain(request));
        admin.output().print(new Drained(done.getDrainingList()), DrainCommand::text);
        return ExitCode.OK;
    }

    private static String text(Drained drained) {
        return drained.draining().isEmpty()
                ? "All nodes are in use."
                : "Being drained: " + String.join(", ", drained.draining())
                        + ". Keep a node running until 'morphogen admin nodes' shows it as DRAINED.";
    }
}

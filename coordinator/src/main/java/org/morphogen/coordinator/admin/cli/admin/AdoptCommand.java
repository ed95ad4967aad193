package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.AdoptRequest;
import org.morphogen.protocol.v1.AdoptResponse;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code morphogen admin adopt}: rebuilds ZooKeeper's records from what the nodes hold. picocli sets the
 * fields.
 */
@Command(
        name = "adopt",
        mixinStandardHelpOptions = true,
        description = "Rebuild ZooKeeper's records from what nodes hold, after ZooKeeper has lost its data, or"
                + " has outdated data or those of another cluster. Run it once all nodes are running."
                + " Lookups continue meanwhile.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: clusterId, generation, snapshot, blockNumber, nodes.")
final class AdoptCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(
            names = "--replace",
            paramLabel = "CLUSTER",
            description = "Id of another cluster whose records may be replaced. Without this option, the error"
                    + " message names it.")
    private String replace = "";

    @Override
    public Integer call() {
        AdoptResponse done = admin.client(TIMEOUT)
                .askLeader(stub -> stub.adopt(
                        AdoptRequest.newBuilder().setReplaceCluster(replace).build()));
        admin.output().print(AdminReports.Adopted.of(done), AdoptCommand::text);
        return ExitCode.OK;
    }

    private static String text(AdminReports.Adopted adopted) {
        return "The records of cluster %s are rebuilt from nodes %s. Generation %d (snapshot %s) is served at block %d."
                .formatted(
                        adopted.clusterId(),
                        String.join(", ", adopted.nodes()),
                        adopted.generation(),
                        adopted.snapshot(),
                        adopted.blockNumber());
    }
}

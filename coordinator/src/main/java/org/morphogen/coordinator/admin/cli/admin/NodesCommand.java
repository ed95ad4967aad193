package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodeList;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen admin nodes}: lists the party's shard nodes. picocli sets the fields. */
@Command(
        name = "nodes",
        mixinStandardHelpOptions = true,
        description = "List the party's shard nodes and coordinators, with their versions.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed",
            "2:usage",
            "3:done, but ZooKeeper is down or has lost its data: standard error says what to do"
        },
        footer =
                "JSON: a list of node, endpoint, alive, state, engine, memoryLimitBytes, memoryUsedBytes, chunksWanted,"
                        + " chunksReady, problem, version. 'admin status' has the coordinators.")
final class NodesCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(
            names = "--wait",
            paramLabel = "N",
            description = "Wait until N nodes answer, for at most 5 minutes or --timeout.")
    private int wanted;

    @Override
    public Integer call() {
        AdminClient client = admin.client(wanted > 0 ? WAIT_TIMEOUT : TIMEOUT);
        NodeList list = wanted > 0 ? waitForNodes(client) : ask(client);
        List<AdminReports.Node> nodes =
                list.getNodesList().stream().map(AdminReports.Node::of).toList();
        admin.output().print(nodes, all -> text(all) + coordinators(list));
        return AdminOptions.reportDoubts(admin.spec(), list.getDoubtsList());
    }

    /** Waits for the coordinator too, which may have been started with the nodes. */
    private NodeList waitForNodes(AdminClient client) {
        while (true) {
            try {
                NodeList list = ask(client);
                if (list.getNodesList().stream().filter(NodesCommand::answers).count() >= wanted) {
                    return list;
                }
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.UNAVAILABLE) {
                    throw e;
                }
            }
            client.pause();
        }
    }

    private static NodeList ask(AdminClient client) {
        return client.ask(stub -> stub.nodes(NodesRequest.getDefaultInstance()));
    }

    private static boolean answers(NodeInfo node) {
        return node.getAlive() && node.getMemoryLimitBytes() > 0 && node.getState() != NodeInfo.State.UNREACHABLE;
    }

    private static String text(List<AdminReports.Node> nodes) {
        if (nodes.isEmpty()) {
            return "No node is registered.";
        }
        TextTable table =
                new TextTable("NODE", "ENDPOINT", "STATE", "VERSION", "ENGINE", "MEMORY", "CHUNKS", "PROBLEM");
        for (AdminReports.Node node : nodes) {
            table.row(
                    node.node(),
                    node.endpoint(),
                    node.state(),
                    node.version().isEmpty() ? "-" : node.version(),
                    node.engine().isEmpty() ? "-" : node.engine(),
                    display(node.memoryUsedBytes()) + " of " + display(node.memoryLimitBytes()),
                    node.chunksReady() + "/" + node.chunksWanted(),
                    node.problem().isEmpty() ? "-" : node.problem());
        }
        return table.toString();
    }

    private static String coordinators(NodeList list) {
        if (list.getCoordinatorsCount() == 0) {
            return "";
        }
        TextTable table = new TextTable("COORDINATOR", "ENDPOINT", "VERSION");
        list.getCoordinatorsList()
                .forEach(one -> table.row(one.getCoordinatorId(), one.getEndpoint(), one.getVersion()));
        return "\n\n" + table;
    }

    private static String display(long bytes) {
        return new ByteSize(Math.max(0, bytes)).display();
    }
}

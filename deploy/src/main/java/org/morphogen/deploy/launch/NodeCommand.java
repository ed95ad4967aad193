package org.morphogen.deploy.launch;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.NodeSettings;
import org.morphogen.node.ShardNode;
import org.morphogen.server.cluster.ClusterId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "node",
        description = "Run a shard node, which answers PIR queries from memory.",
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "Settings, YAML; see 'morphogen settings node'.")
    private Path config = Path.of("");

    @Option(
            names = "--leave-cluster",
            paramLabel = "ID",
            description = "Move the node's data for this cluster aside, then exit. At its next start, the node can"
                    + " then join the cluster whose ZooKeeper is in its settings.")
    private Optional<String> leave = Optional.empty();

    @Override
    public Integer call() {
        NodeSettings settings = ServerSettings.forStart(config, NodeSettings.class);
        if (leave.isPresent()) {
            ShardNode.leaveCluster(settings, clusterId(leave.get()));
            return 0;
        }
        ShardNode node = ShardNode.start(settings);
        ServerProcess.run(node::awaitTermination, node::close);
        return 0;
    }

    private static ClusterId clusterId(String text) {
        try {
            return new ClusterId(text);
        } catch (IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--leave-cluster: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }
}

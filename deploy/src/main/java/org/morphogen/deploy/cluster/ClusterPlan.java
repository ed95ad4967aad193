package org.morphogen.deploy.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.morphogen.failure.FailureReason;
import org.morphogen.settings.ByteSize;

/**
 * Describes a {@link LocalCluster} to start: number and size of its nodes, and where its files are.
 *
 * @param launcher the {@code morphogen} script, which starts each process
 * @param folder folder for everything that the processes write
 * @param nodesPerParty number of shard nodes of each party
 * @param replicas number of nodes that hold each chunk
 * @param nodeMemory off-heap memory of each node
 * @param sessionTimeout of ZooKeeper sessions, in whole seconds
 */
public record ClusterPlan(
        Path launcher, Path folder, int nodesPerParty, int replicas, ByteSize nodeMemory, Duration sessionTimeout) {
    /** All processes share one machine, so one may not get a CPU for seconds. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);

    public ClusterPlan(Path launcher, Path folder, int nodesPerParty, int replicas, ByteSize nodeMemory) {
        this(launcher, folder, nodesPerParty, replicas, nodeMemory, SESSION_TIMEOUT);
    }

    public ClusterPlan {
        if (!Files.isExecutable(launcher)) {
            throw FailureReason.SETTINGS_INVALID.because("There is no launcher at " + launcher + "; run ./morphogen.");
        }
        if (replicas < 1 || nodesPerParty < replicas) {
            throw new IllegalArgumentException("a party needs at least as many nodes as replicas");
        }
    }

    /** Returns a tick with which ZooKeeper grants the session timeout: it grants 2 to 20 ticks. */
    public int zooKeeperTickMillis() {
        return (int) sessionTimeout.toMillis() / 10;
    }

    /** Returns the path of the {@code morphogen} script that started this JVM. */
    public static Path ownLauncher() {
        String launcher = System.getenv("MORPHOGEN_LAUNCHER");
        if (launcher == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "MORPHOGEN_LAUNCHER is not set; start this command through the launcher, ./morphogen.");
        }
        return Path.of(launcher);
    }
}

package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.morphogen.coordinator.Coordinator;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.deploy.zookeeper.StandaloneZooKeeper;
import org.morphogen.node.NodeSettings;
import org.morphogen.node.ShardNode;
import org.morphogen.settings.SettingsFile;

/** The processes of one party, run inside this JVM. They communicate over sockets like separate processes. */
public final class PartyParts implements AutoCloseable {
    /** ZooKeeper grants sessions of 2 to 20 ticks. */
    private static final int TICK_MILLIS = 3000;

    private final LocalParty party;
    private final Deque<Runnable> running = new ArrayDeque<>();
    private final Map<String, ShardNode> nodes = new HashMap<>();

    /** Starts nothing yet. Makes the coordinator follow the chain of this execution client. */
    public PartyParts(LocalParty party, String ethereumNode) throws IOException {
        this.party = party;
        Files.writeString(
                party.coordinatorSettings(), "ethereumNode: " + ethereumNode + "\n", StandardOpenOption.APPEND);
    }

    private PartyParts(LocalParty party) {
        this.party = party;
    }

    /** Starts a whole party, which costs a fraction of what its processes would. */
    public static PartyParts start(LocalParty party, int nodes) {
        return start(party, nodes, _ -> false);
    }

    /** Starts a whole party, of which the servers with certain names get a process. */
    static PartyParts start(LocalParty party, int nodes, Predicate<String> isProcess) {
        PartyParts parts = new PartyParts(party);
        try {
            if (isProcess.test("zookeeper-" + party.number())) {
                party.startZooKeeper();
            } else {
                parts.startZooKeeper();
            }
            for (int node = 0; node < nodes; node++) {
                if (isProcess.test(party.nodeId(node))) {
                    party.startNode(node);
                } else {
                    parts.startNode(node);
                }
            }
            if (isProcess.test("coordinator-" + party.number())) {
                party.startCoordinator();
            } else {
                parts.startCoordinator();
            }
            return parts;
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    /** Lets the coordinator of a whole party read its settings again. */
    public void restartCoordinator() {
        stopLast();
        startCoordinator();
    }

    public LocalParty party() {
        return party;
    }

    public void startZooKeeper() {
        StandaloneZooKeeper zooKeeper =
                StandaloneZooKeeper.start(party.zooKeeperData(), party.zooKeeper(), TICK_MILLIS);
        running.push(zooKeeper::close);
    }

    public void startCoordinator() {
        Coordinator coordinator =
                Coordinator.start(SettingsFile.load(party.coordinatorSettings(), CoordinatorSettings.class));
        running.push(coordinator::close);
    }

    public ShardNode startNode(int index) {
        ShardNode node = ShardNode.start(SettingsFile.load(party.nodeSettings(index), NodeSettings.class));
        running.push(node::close);
        nodes.put(party.nodeId(index), node);
        return node;
    }

    ShardNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** Stops the process that was started last. */
    public void stopLast() {
        running.pop().run();
    }

    @Override
    public void close() {
        while (!running.isEmpty()) {
            stopLast();
        }
    }
}

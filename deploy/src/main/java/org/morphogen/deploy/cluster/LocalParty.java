package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;

/**
 * One party on this machine: a ZooKeeper server, a coordinator and shard nodes, each in its own process and folder. A
 * restarted process uses the same port again. Only one thread may start and kill processes; any thread may read.
 */
public final class LocalParty {
    private final ClusterPlan plan;
    private final int party;
    private final Path folder;
    private final Endpoint zooKeeperEndpoint;
    private final Endpoint coordinatorEndpoint;
    private final Endpoint webEndpoint;
    private final List<Endpoint> nodeEndpoints;
    private final List<Endpoint> nodeWebEndpoints;
    private volatile @Nullable ChildProcess zooKeeper;
    private volatile @Nullable ChildProcess coordinator;
    private final Map<Integer, ChildProcess> nodes = new ConcurrentSkipListMap<>();

    LocalParty(ClusterPlan plan, int party, FreePorts ports) {
        this.plan = plan;
        this.party = party;
        this.folder = plan.folder().resolve("party-" + party);
        this.zooKeeperEndpoint = ports.next();
        this.coordinatorEndpoint = ports.next();
        this.webEndpoint = ports.next();
        this.nodeEndpoints = endpoints(ports);
        this.nodeWebEndpoints = endpoints(ports);
        writeSettings();
    }

    private List<Endpoint> endpoints(FreePorts ports) {
        return Stream.generate(ports::next).limit(plan.nodesPerParty()).toList();
    }

    /** Returns the number of the party, 0 or 1. */
    public int number() {
        return party;
    }

    /** Returns the folder from which the coordinator publishes snapshots. */
    public Path snapshots() {
        return folder.resolve("snapshots");
    }

    public Endpoint coordinator() {
        return coordinatorEndpoint;
    }

    /** Returns where web pages reach the coordinator; its view names where they reach the nodes. */
    public Endpoint web() {
        return webEndpoint;
    }

    /** Returns the endpoint of node {@code index}. */
    public Endpoint node(int index) {
        return nodeEndpoints.get(index);
    }

    public Endpoint zooKeeper() {
        return zooKeeperEndpoint;
    }

    public Path zooKeeperData() {
        return folder.resolve("zookeeper");
    }

    public Path coordinatorSettings() {
        return folder.resolve("coordinator.yaml");
    }

    /** Returns the settings file of node {@code index}. */
    public Path nodeSettings(int index) {
        return folder.resolve(nodeId(index) + ".yaml");
    }

    /** Returns the party's processes that were started and not killed. */
    public List<ChildProcess> processes() {
        List<ChildProcess> all = new ArrayList<>();
        Optional.ofNullable(zooKeeper).ifPresent(all::add);
        Optional.ofNullable(coordinator).ifPresent(all::add);
        all.addAll(nodes.values());
        all.removeIf(ChildProcess::wasKilled);
        return all;
    }

    /** Starts all processes of the party, without waiting until they are ready. */
    public void start() {
        startAllButCoordinator();
        startCoordinator();
    }

    /** Starts the party's ZooKeeper server and shard nodes. */
    void startAllButCoordinator() {
        startZooKeeper();
        for (int i = 0; i < plan.nodesPerParty(); i++) {
            startNode(i);
        }
    }

    /** Starts ZooKeeper with the data of its last run. */
    public void startZooKeeper() {
        zooKeeper = launch(
                "zookeeper",
                List.of(
                        "zookeeper",
                        "--data=" + zooKeeperData(),
                        "--listen=" + zooKeeperEndpoint,
                        "--tick=" + plan.zooKeeperTickMillis()));
    }

    public Optional<ChildProcess> zooKeeperProcess() {
        return Optional.ofNullable(zooKeeper);
    }

    public void startCoordinator() {
        coordinator = launch("coordinator", List.of("coordinator", "--config=" + coordinatorSettings()));
    }

    public Optional<ChildProcess> coordinatorProcess() {
        return Optional.ofNullable(coordinator);
    }

    /** Starts node {@code index} with the data of its last run. */
    public void startNode(int index) {
        nodes.put(index, launch(nodeId(index), List.of("node", "--config=" + nodeSettings(index))));
    }

    public Optional<ChildProcess> nodeProcess(int index) {
        return Optional.ofNullable(nodes.get(index));
    }

    /** Returns the data folder of node {@code index}, which contains its chunks. */
    public Path nodeData(int index) {
        return folder.resolve(nodeId(index));
    }

    /** Returns the id of node {@code index}. */
    public String nodeId(int index) {
        return "node-" + party + (char) ('a' + index);
    }

    /** Returns the id of the node with this endpoint, or the endpoint as text if there is none. */
    public String nodeAt(Endpoint endpoint) {
        int index = nodeEndpoints.indexOf(endpoint);
        return index < 0 ? endpoint.toString() : nodeId(index);
    }

    private ChildProcess launch(String name, List<String> arguments) {
        return ChildProcess.start(
                plan.launcher(),
                "party " + party + " " + name,
                folder.resolve("logs").resolve(name + ".log"),
                arguments);
    }

    private void writeSettings() {
        try {
            Files.createDirectories(folder.resolve("logs"));
            Files.createDirectories(snapshots());
            Files.writeString(coordinatorSettings(), coordinatorText());
            for (int i = 0; i < plan.nodesPerParty(); i++) {
                Files.writeString(nodeSettings(i), nodeText(i));
            }
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write settings into " + folder + ".")
                    .causedBy(e);
        }
    }

    private String coordinatorText() {
        return """
                party: %d
                coordinatorId: coordinator-%d
                listen: %s
                snapshots: snapshots
                replicas: %d
                zookeeper:
                  servers: ["%s"]
                  sessionTimeout: %ds
                web:
                  listen: %s
                """.formatted(
                        party,
                        party,
                        coordinatorEndpoint,
                        plan.replicas(),
                        zooKeeperEndpoint,
                        plan.sessionTimeout().toSeconds(),
                        webEndpoint);
    }

    private String nodeText(int index) {
        return """
                party: %d
                nodeId: %s
                listen: %s
                dataDirectory: %s
                memory: %d
                zookeeper:
                  servers: ["%s"]
                  sessionTimeout: %ds
                web:
                  listen: %s
                """.formatted(
                        party,
                        nodeId(index),
                        nodeEndpoints.get(index),
                        nodeId(index),
                        plan.nodeMemory().bytes(),
                        zooKeeperEndpoint,
                        plan.sessionTimeout().toSeconds(),
                        nodeWebEndpoints.get(index));
    }
}

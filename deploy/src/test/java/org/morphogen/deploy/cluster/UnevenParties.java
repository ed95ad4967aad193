package org.morphogen.deploy.cluster;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.QueryObserver;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminCommand;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.fixture.SmallDisk;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;
import picocli.CommandLine;

/**
 * Two parties of real processes that follow a chain: party 0 has many nodes, with two replicas, and two coordinators; party 1
 * has one of each. Each node of party 0 has a small disk of its own.
 */
final class UnevenParties implements AutoCloseable {
    static final int NODES = 6;
    static final int COORDINATORS = 2;

    private static final ByteSize MEMORY = new ByteSize(64 << 20);
    private static final Duration START_TIME = Duration.ofMinutes(3);
    private static final Duration CALL_TIME = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final Path folder;
    private final Endpoint second;
    private final Anvil chain;
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<ChildProcess> seconds = new ArrayList<>();
    /** The id of each node's present machine. */
    private final List<String> ids = new ArrayList<>();

    private UnevenParties(Path folder) throws IOException {
        this.folder = folder;
        cluster = new LocalCluster(
                new ClusterPlan(TestLauncher.path(), folder, NODES, 2, MEMORY, Duration.ofSeconds(10)));
        second = cluster.freeEndpoint();
        chain = Anvil.start(NpmPrograms.anvil(), folder.resolve("anvil"), cluster.freeEndpoint());
    }

    /** Starts both parties with additional lines in the settings of all coordinators and of all nodes. */
    static UnevenParties start(Path folder, String forCoordinators, String forNodes) throws IOException {
        UnevenParties parties = new UnevenParties(folder);
        try {
            // Otherwise the next blocks seem to be years old, and the parties report that the node lags.
            parties.chain.call("evm_setNextBlockTimestamp", Instant.now().getEpochSecond());
            parties.writeSettings(forCoordinators, forNodes);
            parties.launch();
            return parties;
        } catch (IOException | RuntimeException | Error e) {
            parties.close();
            throw e;
        }
    }

    private void writeSettings(String forCoordinators, String forNodes) throws IOException {
        String node = "ethereumNode: \"%s\"\n".formatted(chain.url());
        append(large().coordinatorSettings(), node + forCoordinators + otherParty(List.of(small().coordinator())));
        String first = Files.readString(large().coordinatorSettings());
        Files.writeString(
                secondSettings(),
                first.replace("coordinatorId: coordinator-0", "coordinatorId: coordinator-0b")
                        .replace("listen: " + large().coordinator(), "listen: " + second)
                        .replace("listen: " + large().web(), "listen: " + cluster.freeEndpoint())
                        .replace("snapshots: snapshots", "snapshots: snapshots-b"));
        Path other = small().coordinatorSettings();
        Files.writeString(other, Files.readString(other).replace("replicas: 2", "replicas: 1"));
        append(other, node + forCoordinators + otherParty(coordinators()));
        for (int i = 0; i < NODES; i++) {
            append(large().nodeSettings(i), forNodes);
            ids.add(large().nodeId(i));
        }
        append(small().nodeSettings(0), forNodes);
        Files.writeString(
                clientSettings(),
                "party0:\n  coordinators: [%s]\nparty1:\n  coordinators: [%s]\nconnectTimeout: 2min\n"
                        .formatted(quoted(coordinators()), quoted(List.of(small().coordinator()))));
    }

    private static void append(Path file, String lines) throws IOException {
        Files.writeString(file, lines, StandardOpenOption.APPEND);
    }

    private static String otherParty(List<Endpoint> coordinators) {
        return "otherParty:\n  coordinators: [%s]\n".formatted(quoted(coordinators));
    }

    private static String quoted(List<Endpoint> endpoints) {
        return String.join(
                ", ", endpoints.stream().map(each -> "\"" + each + "\"").toList());
    }

    private void launch() throws IOException {
        for (int i = 0; i < NODES; i++) {
            disks.add(SmallDisk.mount(large().nodeData(i)));
        }
        large().startAllButCoordinator();
        small().startZooKeeper();
        small().startNode(0);
        small().startCoordinator();
        IntStream.range(0, COORDINATORS).forEach(this::startCoordinator);
    }

    /** Builds a snapshot at all coordinators, and has both parties serve it. */
    void publish(SnapshotPlan plan) {
        String name = "first";
        for (Path snapshots :
                List.of(large().snapshots(), large().snapshots().resolveSibling("snapshots-b"), small().snapshots())) {
            SnapshotBuilder.build(plan, snapshots.resolve(name), BuildListener.SILENT);
        }
        awaitNodes(coordinators(), NODES);
        awaitNodes(List.of(small().coordinator()), 1);
        for (int party = 0; party < 2; party++) {
            new AdminClient(party(party), TlsSettings.NONE, START_TIME).publish(name, false, progress -> {});
        }
    }

    /** Has both parties serve the newer of their snapshots, as operators do where a renewal has failed. */
    void publishNewest() {
        int ahead = base(0) >= base(1) ? 0 : 1;
        String newest = ask(party(ahead), stub -> stub.generations(GenerationsRequest.getDefaultInstance()))
                .getGenerationsList()
                .stream()
                .filter(generation -> generation.getState() == GenerationInfo.State.SERVING)
                .max(Comparator.comparingLong(GenerationInfo::getGeneration))
                .orElseThrow()
                .getSnapshot();
        new AdminClient(party(1 - ahead), TlsSettings.NONE, START_TIME).publish(newest, false, progress -> {});
    }

    private long base(int party) {
        return status(party).getView().getServing().getBaseEpoch().getBlockNumber();
    }

    private static void awaitNodes(List<Endpoint> coordinators, int count) {
        await(count + " nodes").atMost(START_TIME).ignoreExceptions().until(() -> {
            PartyStatus status = ask(coordinators, stub -> stub.status(StatusRequest.getDefaultInstance()));
            return !status.getLeaderId().isEmpty()
                    && nodes(coordinators).stream()
                                    .filter(node -> node.getAlive() && node.getMemoryLimitBytes() > 0)
                                    .count()
                            == count;
        });
    }

    private static <T> T ask(List<Endpoint> coordinators, Function<AdminServiceBlockingStub, T> question) {
        return new AdminClient(coordinators, TlsSettings.NONE, CALL_TIME).ask(question);
    }

    private static List<NodeInfo> nodes(List<Endpoint> coordinators) {
        return ask(coordinators, stub -> stub.nodes(NodesRequest.getDefaultInstance()))
                .getNodesList();
    }

    /** Returns the nodes of party 0, as one of its coordinators reports them. */
    List<NodeInfo> nodes() {
        return nodes(coordinators());
    }

    /** Returns what each coordinator of party 0 says of the party; fails if one does not answer. */
    List<PartyStatus> statuses() {
        return coordinators().stream().map(UnevenParties::status).toList();
    }

    /** Returns the state of a party, 0 or 1, according to a coordinator that answers. */
    PartyStatus status(int party) {
        return ask(party(party), stub -> stub.status(StatusRequest.getDefaultInstance()));
    }

    private static PartyStatus status(Endpoint coordinator) {
        return ask(List.of(coordinator), stub -> stub.status(StatusRequest.getDefaultInstance()));
    }

    /** Returns what a command of {@code admin} prints as JSON, or its failure as text. */
    JsonNode admin(int party, String... command) throws IOException {
        StringWriter out = new StringWriter();
        List<Endpoint> coordinators = party(party);
        int exit = new CommandLine(new AdminCommand())
                .setOut(new PrintWriter(out))
                .execute(Stream.concat(
                                Stream.concat(
                                        coordinators.stream().map(each -> "--coordinator=" + each),
                                        Stream.of("--output=json")),
                                Stream.of(command))
                        .toArray(String[]::new));
        if (exit != 0) {
            throw new IOException("admin %s: exit code %d %s".formatted(List.of(command), exit, out));
        }
        return new ObjectMapper().readTree(out.toString());
    }

    MorphogenClient connect(HeaderSource headers) {
        return MorphogenClient.connect(
                SettingsFile.load(clientSettings(), ClientSettings.class).withMaxAge(Duration.ZERO),
                headers,
                QueryObserver.NONE);
    }

    Anvil chain() {
        return chain;
    }

    /** Returns party 0. */
    LocalParty large() {
        return cluster.party(0);
    }

    private LocalParty small() {
        return cluster.party(1);
    }

    SmallDisk disk(int node) {
        return disks.get(node);
    }

    /** Returns the id under which a node of party 0 belongs to it now. */
    String nodeId(int node) {
        return ids.get(node);
    }

    /** Puts a new machine with an empty disk in the place of a node that does not run. */
    void replaceMachine(int node, String id) throws IOException {
        disk(node).empty();
        Path settings = large().nodeSettings(node);
        Files.writeString(
                settings, Files.readString(settings).replace("nodeId: " + nodeId(node) + "\n", "nodeId: " + id + "\n"));
        ids.set(node, id);
    }

    private List<Endpoint> party(int number) {
        return number == 0 ? coordinators() : List.of(small().coordinator());
    }

    private List<Endpoint> coordinators() {
        return List.of(large().coordinator(), second);
    }

    void startCoordinator(int index) {
        if (index == 0) {
            large().startCoordinator();
        } else {
            seconds.add(ChildProcess.start(
                    TestLauncher.path(),
                    "party 0 coordinator-b",
                    folder.resolve("party-0/logs/coordinator-b.log"),
                    List.of("coordinator", "--config=" + secondSettings())));
        }
    }

    /** Returns the running process of a coordinator of party 0. */
    ChildProcess coordinator(int index) {
        return index == 0 ? process("coordinator") : seconds.getLast();
    }

    /** Returns the running process of a node of party 0. */
    ChildProcess node(int index) {
        return process(large().nodeId(index));
    }

    /** Returns the running process of party 0 with this name. */
    ChildProcess process(String name) {
        return large().processes().stream()
                .filter(process -> process.name().equals("party 0 " + name))
                .findFirst()
                .orElseThrow();
    }

    private Path secondSettings() {
        return large().coordinatorSettings().resolveSibling("coordinator-b.yaml");
    }

    private Path clientSettings() {
        return folder.resolve("both-coordinators.yaml");
    }

    @Override
    public void close() throws IOException {
        seconds.forEach(ChildProcess::stop);
        cluster.close();
        chain.close();
        for (SmallDisk disk : disks) {
            disk.close();
        }
    }
}

package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.QueryObserver;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.coordinator.admin.cli.admin.AdminCommand;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.fixture.Waits;
import org.morphogen.node.ShardNode;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine;

/** A cluster of real processes for tests. Its methods wait until their effect is visible. */
final class RunningCluster implements AutoCloseable {
    /** Small chunks, so that even a small table is spread over all nodes. */
    static final OptionalInt CHUNK_ROWS = OptionalInt.of(1024);

    /** Placeholder in the coordinators' settings for the endpoint of the other party's coordinator. */
    static final String OTHER_COORDINATOR = "OTHER_COORDINATOR";

    /** At its usual rate the scrubber would read these small tables every second. */
    private static final String SLOW_SCRUBBER = "checkRate: 256KiB\n";

    private final LocalCluster cluster;
    private final int nodes;
    private final List<PartyParts> inJvm = new ArrayList<>();

    private RunningCluster(LocalCluster cluster, int nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    /** Starts both parties with this many nodes each; publishes nothing. */
    static RunningCluster start(Path folder, int nodes, int replicas) {
        return start(folder, nodes, replicas, "", "");
    }

    /** Starts both parties with additional lines in the settings of all coordinators and all nodes. */
    static RunningCluster start(Path folder, int nodes, int replicas, String forCoordinators, String forNodes) {
        return start(
                new ClusterPlan(TestLauncher.path(), folder, nodes, replicas, new ByteSize(64 << 20)),
                forCoordinators,
                forNodes);
    }

    /** Starts both parties according to a plan, with additional lines in their settings. */
    static RunningCluster start(ClusterPlan plan, String forCoordinators, String forNodes) {
        return start(plan, forCoordinators, forNodes, _ -> true);
    }

    /**
     * Runs the servers inside this JVM, where they cost a fraction, but for those that the test kills or watches from
     * outside.
     *
     * @param processes names of the servers that get a process, such as "zookeeper-0", "coordinator-1" or "node-0a"
     */
    static RunningCluster startInJvmBut(
            Set<String> processes, Path folder, int nodes, int replicas, String forCoordinators, String forNodes) {
        return startInJvmBut(
                processes,
                new ClusterPlan(TestLauncher.path(), folder, nodes, replicas, new ByteSize(64 << 20)),
                forCoordinators,
                forNodes);
    }

    static RunningCluster startInJvmBut(
            Set<String> processes, ClusterPlan plan, String forCoordinators, String forNodes) {
        return start(plan, forCoordinators, forNodes, processes::contains);
    }

    private static RunningCluster start(
            ClusterPlan plan, String forCoordinators, String forNodes, Predicate<String> isProcess) {
        LocalCluster cluster = new LocalCluster(plan);
        int nodes = plan.nodesPerParty();
        RunningCluster running = new RunningCluster(cluster, nodes);
        try {
            for (int party = 0; party < 2; party++) {
                String other = cluster.party(1 - party).coordinator().toString();
                append(cluster.party(party).coordinatorSettings(), forCoordinators.replace(OTHER_COORDINATOR, other));
                for (int node = 0; node < nodes; node++) {
                    append(cluster.party(party).nodeSettings(node), SLOW_SCRUBBER + forNodes);
                }
            }
            for (int party = 0; party < 2; party++) {
                running.inJvm.add(PartyParts.start(cluster.party(party), nodes, isProcess));
            }
            cluster.awaitNodes();
            return running;
        } catch (RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private static void append(Path settings, String lines) {
        try {
            Files.writeString(settings, lines, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    LocalParty party(int number) {
        return cluster.party(number);
    }

    ShardNode nodeInJvm(int party, String id) {
        return inJvm.get(party).node(id);
    }

    List<ChildProcess> processes() {
        return cluster.processes();
    }

    Endpoint freeEndpoint() {
        return cluster.freeEndpoint();
    }

    Path clientSettings() {
        return cluster.clientSettings();
    }

    /**
     * Makes both parties follow a chain once they serve a generation; {@code setting} is the coordinators' setting for
     * it.
     */
    void follow(String setting, String chain) throws IOException {
        for (int party = 0; party < 2; party++) {
            Files.writeString(
                    party(party).coordinatorSettings(), setting + ": \"" + chain + "\"\n", StandardOpenOption.APPEND);
            restartCoordinator(party);
        }
    }

    /** Lets a coordinator read its settings again. */
    void restartCoordinator(int party) {
        if (party(party).coordinatorProcess().isEmpty()) {
            inJvm.get(party).restartCoordinator();
        } else {
            Kill.coordinator(party(party));
            party(party).startCoordinator();
        }
    }

    /** Waits until the party's head is that block. */
    void awaitHead(int party, long block) {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            await("block " + block + " at party " + party)
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> admin.status().getView().getServing().getHead().getBlockNumber() == block);
        }
    }

    /** Builds and publishes the genesis state at both parties. */
    void publishGenesis() {
        publish(MainnetGenesis.plan(CHUNK_ROWS));
    }

    /** Builds and publishes a snapshot at both parties. */
    void publish(SnapshotPlan plan) {
        for (int party = 0; party < 2; party++) {
            SnapshotBuilder.build(plan, party(party).snapshots().resolve("genesis"), BuildListener.SILENT);
            publish(party, "genesis");
        }
    }

    /** Waits until all nodes of both parties hold the same. One that was just given chunks may still be reading them. */
    void awaitSameRows() {
        await("the same rows at both parties")
                .untilAsserted(() -> assertThat(digests(0).get("allChunks"))
                        .isEqualTo(digests(1).get("allChunks")));
    }

    /** What {@code admin digests} prints as JSON; fails unless all replicas hold the same. */
    JsonNode digests(int party, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("digests"));
        arguments.addAll(List.of(options));
        return admin(party, arguments.toArray(String[]::new));
    }

    /** What a command of {@code admin} prints as JSON; fails if it does. */
    JsonNode admin(int party, String... command) throws IOException {
        StringWriter out = new StringWriter();
        List<String> arguments =
                new ArrayList<>(List.of("--coordinator=" + party(party).coordinator(), "--output=json"));
        arguments.addAll(List.of(command));
        int exit = new CommandLine(new AdminCommand())
                .setOut(new PrintWriter(out))
                .execute(arguments.toArray(String[]::new));
        assertThat(exit)
                .as("exit code of admin %s, which said %s", arguments, out)
                .isEqualTo(ExitCode.OK);
        return new ObjectMapper().readTree(out.toString());
    }

    void publish(int party, String snapshot) {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            admin.awaitNodes(nodes, Waits.TIMEOUT);
            admin.publish(snapshot, progress -> {});
            admin.awaitAllReplicasReady(Waits.TIMEOUT);
        }
    }

    /** Makes the party answer only the generation that it serves now. */
    void retireEarlier(int party) throws IOException {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            for (ServedGeneration earlier : admin.status().getView().getEarlierList()) {
                admin(party, "abandon", Long.toString(earlier.getGeneration()), "--force");
            }
        }
        awaitNoEarlier(party);
    }

    /** Waits until the party answers only the generation that it serves. */
    void awaitNoEarlier(int party) {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            await("no earlier generation at party " + party)
                    .until(() -> admin.status().getView().getEarlierCount() == 0);
        }
    }

    void awaitAllReplicasReady(int party) {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            admin.awaitNodes(nodes, Waits.TIMEOUT);
            admin.awaitAllReplicasReady(Waits.TIMEOUT);
        }
    }

    void awaitState(int party, PartyCondition.State state) {
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            await(state + " at party " + party)
                    .until(() -> admin.status().getCondition().getState() == state);
        }
    }

    /** Kills a node and waits until its party's view shows the loss. */
    void killNode(int party, int node) {
        Kill.node(party(party), node);
        try (PartyAdminClient admin = new PartyAdminClient(party(party))) {
            await("a replica to be missed at party " + party)
                    .ignoreExceptions()
                    .until(() -> !PartyAdminClient.allReplicasReady(admin.status()));
        }
    }

    MorphogenClient connect(HeaderSource headers, QueryObserver observer) {
        return MorphogenClient.connect(ofAnyAge(), headers, observer);
    }

    /** Connects a client that believes both parties. */
    MorphogenClient connect() {
        return MorphogenClient.connect(ofAnyAge());
    }

    /** The chains of tests stand still for minutes, or leave a party behind on purpose. */
    private ClientSettings ofAnyAge() {
        return SettingsFile.load(clientSettings(), ClientSettings.class).withMaxAge(Duration.ZERO);
    }

    @Override
    public void close() {
        try (cluster) {
            inJvm.forEach(PartyParts::close);
        }
    }
}

package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.Firewall.Rule;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.Waits;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;

/**
 * Two parties of real processes follow a geth, and a wallet asks a real gateway; all have their default times. In each outage of
 * party 1, both parties' status and metric come to say what the wallet gets. The test prints how long that took.
 */
@SuppressWarnings("NullAway.Init")
class OutagesIT {
    private static final Duration UNTIL_TOO_OLD = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    private final ClosingStack parts = new ClosingStack(_ -> {});
    private final HttpClient http = parts.add(HttpClient.newHttpClient());
    private final List<Endpoint> monitoring = new ArrayList<>();
    private final AtomicLong addresses = new AtomicLong(1 << 20);
    private LocalCluster cluster;
    private Firewall beforeNode;
    private Firewall beforeCoordinator;
    private Firewall beforeGeth;
    private Endpoint gateway;
    private Endpoint outside;

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void statusSaysWhatAWalletGets() throws Exception {
        try (parts) {
            start();
            recovers("the start");
            for (Rule rule : List.of(Rule.REJECT, Rule.DROP)) {
                aNodesPortCloses(rule);

                beforeCoordinator.set(rule);
                fails("the coordinator's port: " + rule, "Clients get no answer from coordinator-1");
                // A gateway that runs has a view, and goes on until that is too old. A new client gets none.
                assertThat(probe().code()).isEqualTo(ExitCode.DOWN);
                beforeCoordinator.set(Rule.PASS);
                recovers("the coordinator's port");
            }
            aNodeStartsBehindAClosedPort();

            beforeGeth.set(Rule.REJECT);
            growsOld("geth is away", "Fix the problem under HEAD_STALLED");
            beforeGeth.set(Rule.PASS);
            recovers("geth");

            Kill.zooKeeper(cluster.party(1));
            growsOld("ZooKeeper is away", "Fix the problem under ZOOKEEPER_AWAY");
            cluster.party(1).startZooKeeper();
            recovers("ZooKeeper");
        }
    }

    private void aNodesPortCloses(Rule rule) throws IOException {
        beforeNode.set(rule);
        fails("the node's port: " + rule, "Clients get no answer from node-1a");
        assertThat(balance()).contains("\"error\"");
        beforeNode.set(Rule.PASS);
        recovers("the node's port");
    }

    private void aNodeStartsBehindAClosedPort() throws Exception {
        Kill.node(cluster.party(1), 0);
        beforeNode.set(Rule.REJECT);
        fails("the node is killed", "Start or repair node-1a");
        cluster.party(1).startNode(0);
        fails("it starts behind a closed port", "Clients get no answer from node-1a");
        assertThat(balance()).contains("\"error\"");
        beforeNode.set(Rule.PASS);
        recovers("that port");
    }

    private void growsOld(String what, String advice) {
        await("the wallet's refusal")
                .atMost(UNTIL_TOO_OLD)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> balance().contains("more than 120 s ago"));
        fails(what + ", and the wallet is refused", advice);
        assertThat(status(0).out()).contains("BLOCK_TOO_OLD");
        assertThat(probe().out()).contains("Wallets refuse it");
    }

    /** Waits until both parties say no, and party 1 is told what to mend. */
    private void fails(String what, String advice) {
        long begin = System.nanoTime();
        await(what).untilAsserted(() -> {
            assertThat(says(0, "no. ", 0)).contains("Tell the operator of party 1");
            assertThat(says(1, "no. ", 0)).contains(advice);
        });
        System.out.printf("%s: both say no after %.1f s%n", what, (System.nanoTime() - begin) / 1e9);
    }

    private void recovers(String what) {
        await("the wallet's answer").ignoreExceptions().until(() -> balance().contains("\"result\""));
        long begin = System.nanoTime();
        await(what).untilAsserted(() -> List.of(0, 1).forEach(party -> says(party, "yes, both parties answer", 1)));
        System.out.printf("%s: both say yes %.1f s after the wallet%n", what, (System.nanoTime() - begin) / 1e9);
        assertThat(probe().code()).isZero();
        await("the probe's metric")
                .ignoreExceptions()
                .until(() -> send(HttpRequest.newBuilder(URI.create("http://" + outside + "/metrics")))
                        .contains("morphogen_probe_success 1.0"));
    }

    private String says(int party, String verdict, int metric) {
        String out = status(party).out();
        assertThat(out).startsWith("lookups      " + verdict);
        assertThat(send(HttpRequest.newBuilder(URI.create("http://" + monitoring.get(party) + "/metrics"))))
                .contains("morphogen_lookups_possible " + metric + ".0\n");
        return out;
    }

    private Launched status(int party) {
        return Launched.inJvm("admin", "--coordinator=" + cluster.party(party).coordinator(), "status");
    }

    private Launched probe() {
        return Launched.inJvm(
                "probe", "--party0=" + cluster.party(0).coordinator(), "--party1=" + beforeCoordinator.endpoint());
    }

    /** Asks for an account that the gateway has not read before. */
    private String balance() {
        String call = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_getBalance\",\"params\":[\"0x%040x\",\"latest\"]}"
                .formatted(addresses.incrementAndGet());
        return send(HttpRequest.newBuilder(URI.create("http://" + gateway))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(call)));
    }

    private String send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString()).join().body();
    }

    private void start() throws Exception {
        Path state = Geth.init(
                GethParties.program(),
                folder.resolve("geth"),
                new GethGenesis(Instant.now().minus(Duration.ofDays(1))));
        cluster =
                parts.add(new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20))));
        Endpoint rpc = cluster.freeEndpoint();
        Geth geth = parts.add(Geth.start(GethParties.program(), folder.resolve("geth"), rpc, "--gcmode=archive"));
        beforeGeth = parts.add(new Firewall(rpc));
        beforeNode = parts.add(new Firewall(cluster.freeEndpoint()));
        beforeCoordinator = parts.add(new Firewall(cluster.freeEndpoint()));
        configure(0, rpc, beforeCoordinator.endpoint(), "");
        configure(1, beforeGeth.endpoint(), cluster.party(0).coordinator(), beforeCoordinator.settings());
        Files.writeString(cluster.party(1).nodeSettings(0), beforeNode.settings(), StandardOpenOption.APPEND);
        cluster.launch();
        for (LocalParty party : List.of(cluster.party(0), cluster.party(1))) {
            SnapshotBuilder.build(
                    SnapshotPlan.ofState(
                            new SnapshotBlock.FoundByNode(),
                            new StatePlan(TableInput.file(state), Optional.empty(), Optional.of(geth.url()), false)),
                    party.snapshots().resolve("genesis"),
                    BuildListener.SILENT);
            try (PartyAdminClient admin = new PartyAdminClient(party)) {
                admin.awaitNodes(1, Waits.TIMEOUT);
                admin.publish("genesis", _ -> {});
            }
        }
        ScheduledExecutorService miner =
                parts.add(Executors.newSingleThreadScheduledExecutor(), ScheduledExecutorService::shutdownNow);
        var _ = miner.scheduleWithFixedDelay(() -> geth.withdraw(Geth.SENDER, 1), 0, 4, TimeUnit.SECONDS);
        outside = cluster.freeEndpoint();
        parts.add(
                ChildProcess.start(
                        TestLauncher.path(),
                        "probe",
                        folder.resolve("probe.log"),
                        List.of(
                                "probe",
                                "--party0=" + cluster.party(0).coordinator(),
                                "--party1=" + beforeCoordinator.endpoint(),
                                "--listen=" + outside,
                                "--every=3")),
                ChildProcess::stop);
        gateway = cluster.freeEndpoint();
        parts.add(
                ChildProcess.start(
                        TestLauncher.path(),
                        "gateway",
                        folder.resolve("gateway.log"),
                        List.of(
                                "gateway",
                                "--party0=" + cluster.party(0).coordinator(),
                                "--party1=" + beforeCoordinator.endpoint(),
                                "--listen=" + gateway,
                                "--folder=" + folder.resolve("gateway"))),
                ChildProcess::stop);
    }

    private void configure(int party, Endpoint geth, Endpoint other, String more) throws IOException {
        monitoring.add(cluster.freeEndpoint());
        Files.writeString(
                cluster.party(party).coordinatorSettings(),
                "ethereumNode: http://%s\notherParty: {coordinators: [\"%s\"]}\nhttpListen: %s\n%s"
                        .formatted(geth, other, monitoring.getLast(), more),
                StandardOpenOption.APPEND);
    }
}

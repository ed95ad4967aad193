package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.lookup.Address;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.Firewall;
import org.morphogen.deploy.cluster.Kill;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.metrics.Release;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;

/**
 * Party 1, of real processes, loses its port for clients, its execution client, then all nodes, then all disks. Status agrees with lookups at
 * both parties, a client that stays open names the cause as a new one does, and the advice alone brings the party back.
 */
@SuppressWarnings("NullAway.Init")
class BadWeeksIT {
    private static final GeneratedChain.Plan BLOCK = new GeneratedChain.Plan(3, 1, 1);
    private static final int WINDOW = 8;
    private static final Pattern ADVICE = Pattern.compile("run 'morphogen admin (restore|publish \\S+ --again)'");

    @TempDir
    private Path folder;

    private final GeneratedChain chain = new GeneratedChain(20261226, 500);
    private final List<Address> asked =
            List.of(Address.parse(chain.base().changes().keySet().iterator().next()));
    private LocalCluster cluster;
    private LocalParty unlucky;
    private MorphogenClient kept;

    @Test
    void statusAgreesWithLookupsAndItsAdviceBringsThePartyBack() throws Exception {
        try (ClosingStack parts = new ClosingStack(_ -> {});
                GeneratedChainServer ethereum0 = new GeneratedChainServer(chain);
                GeneratedChainServer ethereum1 = new GeneratedChainServer(chain);
                LocalCluster parties =
                        new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20)))) {
            cluster = parties;
            unlucky = cluster.party(1);
            configure(0, ethereum0, "");
            Files.createDirectory(unlucky.coordinatorSettings().resolveSibling("backups"));
            configure(1, ethereum1, "backups: { to: backups, every: 1s }\nrecoverFrom: none\n");
            Firewall firewall = parts.add(new Firewall(cluster.freeEndpoint()));
            append(unlucky.nodeSettings(0), firewall.settings());
            cluster.launch();
            Progress.publish(cluster.party(0), chain, 1);
            Progress.publish(unlucky, chain, 1);
            grow(3);
            try (MorphogenClient client = await("a client").ignoreExceptions().until(this::connect, _ -> true)) {
                kept = client;
                allIsWell();
                assertThat(admin(0, "nodes").out().lines().filter(line -> line.contains(" " + Release.VERSION)))
                        .hasSize(2);
                theNodesPortIsClosed(firewall);
                theExecutionClientIsAway(ethereum1);
                allNodesAreLost();
                allDisksAreLost();
            }
        }
    }

    private void theNodesPortIsClosed(Firewall firewall) throws IOException {
        firewall.set(Firewall.Rule.REJECT);
        failing(1, "Clients get no answer from node-1a");
        assertThat(failing(0, "OTHER_PARTY_AWAY")).contains("Tell the operator of party 1");
        Launched probe = Launched.inJvm("probe", "--config=" + cluster.clientSettings());
        assertThat(probe.code()).as(probe.toString()).isEqualTo(ExitCode.DOWN);
        firewall.set(Firewall.Rule.PASS);
        allIsWell();
    }

    private void theExecutionClientIsAway(GeneratedChainServer ethereum) {
        ethereum.away(true);
        grow(2 * WINDOW);

        assertThat(failing(0, "NO_COMMON_BLOCK")).contains("Tell the operator of party 1");
        assertThat(failing(1, "Fix the problem under HEAD_STALLED")).contains("The newest block of this party is");
        bothClientsFail(FailureReason.PARTY_LAGS, "Party 1 lags");

        ethereum.away(false);
        allIsWell();
    }

    private void allNodesAreLost() throws IOException {
        awaitBackup();
        Kill.node(unlucky, 0);
        WorkFolder.remove(unlucky.nodeData(0));
        assertThat(failing(1, "Start or repair node-1a")).contains("morphogen admin restore");
        assertThat(failing(0, "OTHER_PARTY_AWAY")).contains("No node of party 1");
        grow(2 * WINDOW);
        unlucky.startNode(0);

        follow(failing(1, "waiting does not help"));
    }

    private void allDisksAreLost() throws IOException {
        awaitBackup();
        Kill.coordinator(unlucky);
        Kill.node(unlucky, 0);
        Kill.zooKeeper(unlucky);
        for (Path data : List.of(unlucky.nodeData(0), unlucky.zooKeeperData(), unlucky.snapshots())) {
            WorkFolder.remove(data);
        }
        grow(4 * WINDOW);
        failing(0, "No coordinator of party 1 answers");
        bothClientsFail(FailureReason.UNAVAILABLE, "party 1");

        unlucky.start();
        String status = failing(1, "To serve what the party had");
        failing(0, "Nothing is served by party 1");
        bothClientsFail(FailureReason.NOT_SERVING, "party 1");

        follow(status);
    }

    /** Runs the command that the status names; once that has ended, lookups succeed without any waiting. */
    private void follow(String status) {
        assertThat(status).contains("newest backup: block ");
        Matcher advice = ADVICE.matcher(status);
        assertThat(advice.find()).as(status).isTrue();

        Launched done = admin(1, advice.group(1).split(" "));

        assertThat(done.code()).as(done.toString()).isZero();
        assertThat(done.out()).contains("Lookups: yes, both parties answer");
        allIsWell();
    }

    private void allIsWell() {
        String yes = "lookups      yes, both parties answer for block "
                + chain.last().info().number() + "[,.](?s).*";
        for (int party : List.of(0, 1)) {
            await("yes at party " + party).untilAsserted(() -> {
                Launched status = admin(party, "status");
                assertThat(status.out()).matches(yes);
                assertThat(status.code()).isIn(ExitCode.OK, ExitCode.DEGRADED);
            });
        }
        await("lookups").ignoreExceptions().untilAsserted(() -> {
            assertThat(kept.lookupAll(Progress.TABLE, asked)).hasSize(1);
            lookUpAnew();
        });
    }

    /** Waits until the party's status says this, and returns it. Status, exit code and a lookup then say "no". */
    private String failing(int party, String expected) {
        List<Launched> seen = new ArrayList<>();
        await(expected + " at party " + party).untilAsserted(() -> {
            seen.addFirst(admin(party, "status"));
            assertThat(seen.getFirst().out()).startsWith("lookups      no. ").contains(expected);
        });
        assertThat(seen.getFirst().code()).isEqualTo(ExitCode.DOWN);
        assertThat(catchThrowableOfType(MorphogenException.class, this::lookUpAnew))
                .isNotNull();
        return seen.getFirst().out();
    }

    private void bothClientsFail(FailureReason reason, String cause) {
        for (Runnable lookup : List.<Runnable>of(this::lookUpAnew, () -> kept.lookupAll(Progress.TABLE, asked))) {
            await(reason.name()).untilAsserted(() -> {
                MorphogenException failure = catchThrowableOfType(MorphogenException.class, lookup::run);
                assertThat(failure).isNotNull();
                assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
                assertThat(failure.getMessage()).containsIgnoringCase(cause);
            });
        }
    }

    private void lookUpAnew() {
        try (MorphogenClient client = connect()) {
            assertThat(client.lookupAll(Progress.TABLE, asked)).hasSize(1);
        }
    }

    private MorphogenClient connect() {
        return MorphogenClient.connect(ClientSettings.of(
                        PartySettings.onLoopback(List.of(cluster.party(0).coordinator())),
                        PartySettings.onLoopback(List.of(unlucky.coordinator())))
                .withMaxAge(Duration.ZERO));
    }

    private void awaitBackup() {
        Path manifest = unlucky.coordinatorSettings()
                .resolveSibling("backups/party-1-block-" + chain.last().info().number())
                .resolve(Manifest.FILE);
        await("a backup").until(() -> Files.exists(manifest));
    }

    /** Makes blocks, and waits until party 0 has them. */
    private void grow(int blocks) {
        for (int i = 0; i < blocks; i++) {
            chain.append(BLOCK);
        }
        Progress.awaitHead(cluster.party(0), chain.last(), "growing");
    }

    private Launched admin(int party, String... command) {
        return Launched.inJvm(Stream.concat(
                        Stream.of(
                                "admin", "--coordinator=" + cluster.party(party).coordinator()),
                        Stream.of(command))
                .toArray(String[]::new));
    }

    private void configure(int party, GeneratedChainServer ethereum, String more) throws IOException {
        append(cluster.party(party).coordinatorSettings(), """
                ethereumNode: %s
                windowEpochs: %d
                otherParty: { coordinators: ["%s"] }
                %s""".formatted(
                        ethereum.url(), WINDOW, cluster.party(1 - party).coordinator(), more));
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.APPEND);
    }
}

package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.coordinator.admin.cli.admin.AdminCommand;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine;

/** ZooKeeper loses its data in a party of real processes, while clients continue their lookups. */
@Tag("long")
class LostZooKeeperIT {

    @Test
    void anEmptyZooKeeperCostsNeitherRowsNorLookups(@TempDir Path folder) throws IOException {
        // Processes find an empty ZooKeeper only once their sessions have expired.
        ClusterPlan plan =
                new ClusterPlan(TestLauncher.path(), folder, 2, 2, new ByteSize(64 << 20), Duration.ofSeconds(10));
        try (RunningCluster cluster =
                RunningCluster.startInJvmBut(Set.of("zookeeper-0", "coordinator-0"), plan, "recoverFrom: none\n", "")) {
            cluster.publishGenesis();
            LocalParty party = cluster.party(0);
            ServedGeneration before = served(party);
            List<Path> files = chunkFiles(party);
            AtomicBoolean enough = new AtomicBoolean();
            try (MorphogenClient client = cluster.connect()) {
                CompletableFuture<Integer> asking =
                        CompletableFuture.supplyAsync(() -> new GenesisLookups(client, 20).until(enough));

                Kill.zooKeeper(party);
                empty(party.zooKeeperData());
                party.startZooKeeper();

                await("a leader that changes nothing")
                        .until(() -> admin(party, "abandon", "77").contains("RECORDS_LOST"));
                assertThat(chunkFiles(party)).isEqualTo(files).isNotEmpty();
                Kill.coordinator(party);
                party.startCoordinator();
                await("lookups of a new client").ignoreExceptions().untilAsserted(() -> {
                    try (MorphogenClient late = cluster.connect()) {
                        new GenesisLookups(late, 20).once();
                    }
                });

                await("the records to be written again")
                        .until(() -> admin(party, "adopt").contains("rebuilt from nodes node-0a, node-0b"));
                cluster.awaitAllReplicasReady(0);
                assertThat(served(party)).isEqualTo(before);
                assertThat(chunkFiles(party)).isEqualTo(files);
                enough.set(true);
                assertThat(asking.join()).isPositive();
            }
        }
    }

    /** Returns the served generation without the time of its head, which only the lost records contained. */
    private static ServedGeneration served(LocalParty party) {
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            return admin.status().getView().getServing().toBuilder()
                    .clearHeadSince()
                    .build();
        }
    }

    /** Returns what an admin command prints to standard output and standard error. */
    private static String admin(LocalParty party, String... words) {
        StringWriter out = new StringWriter();
        new CommandLine(new AdminCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    out.append(failure instanceof MorphogenException known ? known.reason() + ": " : "")
                            .append(String.valueOf(failure.getMessage()));
                    return 1;
                })
                .execute(Stream.concat(Stream.of("--coordinator=" + party.coordinator()), Stream.of(words))
                        .toArray(String[]::new));
        return out.toString();
    }

    private static List<Path> chunkFiles(LocalParty party) throws IOException {
        try (Stream<Path> files = Files.walk(party.nodeData(0))) {
            return files.filter(file -> file.toString().endsWith(".rows"))
                    .sorted()
                    .toList();
        }
    }

    private static void empty(Path folder) throws IOException {
        try (Stream<Path> inside = Files.walk(folder)) {
            for (Path file : inside.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }
}

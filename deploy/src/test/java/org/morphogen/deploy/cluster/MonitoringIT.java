package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.fixture.SmallDisk;
import org.morphogen.fixture.Waits;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;

/** The real Prometheus watches a party with the rules that a release has, while one thing after another breaks. */
class MonitoringIT {
    private static final Path MONITORING = Path.of("src/release/monitoring");
    private static final Pattern METRIC = Pattern.compile("\\b(?:morphogen|jvm|disk|process)_[a-z_]+");

    @TempDir
    private Path folder;

    @BeforeAll
    static void requirePrometheus() {
        boolean installed = Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(path -> Files.isExecutable(Path.of(path, "prometheus")));
        assumeTrue(installed || "true".equals(System.getenv("CI")), "needs the package prometheus");
    }

    @Test
    void eachAlertFiresWhenItsThingBreaks() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("party-0/node-0b"));
                LocalCluster cluster =
                        new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 2, 2, new ByteSize(64 << 20)))) {
            LocalParty party = cluster.party(0);
            List<Endpoint> watched = watch(cluster, party);
            serve(party);
            namesAreThere(watched);
            Endpoint prometheus = cluster.freeEndpoint();
            Process process = startPrometheus(prometheus, watched);
            try {
                StatusPageViewer viewer = new StatusPageViewer(watched.getFirst());
                viewer.seesThatAllIsWell();
                disk.fill();
                // There is no execution client, and a certificate has ten days left.
                awaitAlerts(
                        prometheus,
                        Set.of("MorphogenBlocksStandStill", "MorphogenCertificateEnds", "MorphogenDiskFull"));
                Kill.node(party, 1);
                viewer.seesWhatIsWrong("node-0b");
                awaitAlerts(prometheus, Set.of("MorphogenProcessGone", "MorphogenOneReplicaLeft"));
                Kill.node(party, 0);
                awaitAlerts(prometheus, Set.of("MorphogenLookupsFail"));
                Kill.zooKeeper(party);
                awaitAlerts(prometheus, Set.of("MorphogenZooKeeperAway", "MorphogenNoLeader"));
            } finally {
                process.destroy();
            }
        }
    }

    /** Gives all processes of the party an address for monitoring; returns these addresses. */
    private List<Endpoint> watch(LocalCluster cluster, LocalParty party) throws Exception {
        EndingCertificate ending = EndingCertificate.make(folder, Duration.ofDays(10));
        List<Endpoint> watched = new ArrayList<>();
        for (Path settings : List.of(party.coordinatorSettings(), party.nodeSettings(0), party.nodeSettings(1))) {
            Endpoint listen = cluster.freeEndpoint();
            watched.add(listen);
            Files.writeString(settings, "httpListen: " + listen + "\n", StandardOpenOption.APPEND);
        }
        Files.writeString(
                party.coordinatorSettings(),
                """
                ethereumNode: http://%s
                clients:
                  listen: %s
                  certificate: %s
                  privateKey: %s
                probe: {parties: none}
                backups:
                  to: %s
                """.formatted(
                                cluster.freeEndpoint(),
                                cluster.freeEndpoint(),
                                ending.certificate(),
                                ending.key(),
                                Files.createDirectory(folder.resolve("backups"))),
                StandardOpenOption.APPEND);
        return watched;
    }

    private static void serve(LocalParty party) {
        SnapshotBuilder.build(
                MainnetGenesis.plan(RunningCluster.CHUNK_ROWS),
                party.snapshots().resolve("genesis"),
                BuildListener.SILENT);
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(2, Waits.TIMEOUT);
            admin.publish("genesis", progress -> {});
            admin.awaitAllReplicasReady(Waits.TIMEOUT);
        }
    }

    /** Every metric that a rule or the dashboard names must be one that some process has. OutagesIT runs {@code morphogen probe}. */
    private static void namesAreThere(List<Endpoint> watched) throws Exception {
        StringBuilder metrics = new StringBuilder();
        for (Endpoint process : watched) {
            metrics.append(get(process, "/metrics"));
        }
        Set<String> known = names(metrics.toString());
        assertThat(names(Files.readString(MONITORING.resolve("alerts.yaml"))))
                .filteredOn(name -> !name.startsWith("morphogen_probe_"))
                .isSubsetOf(known);
        JsonNode dashboard =
                new ObjectMapper().readTree(MONITORING.resolve("dashboard.json").toFile());
        Set<String> shown = names(dashboard.findValuesAsText("expr").toString());
        assertThat(shown).hasSizeGreaterThan(15);
        assertThat(known).containsAll(shown);
    }

    private static Set<String> names(String text) {
        return METRIC.matcher(text)
                .results()
                .map(found -> found.group())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Process startPrometheus(Endpoint listen, List<Endpoint> watched) throws IOException {
        // Alerts wait for minutes, so that what passes by itself wakes nobody.
        String rules = Files.readString(MONITORING.resolve("alerts.yaml")).replaceAll("(?m)^ *for: .*\n", "");
        Files.writeString(folder.resolve("alerts.yaml"), rules);
        Files.writeString(
                folder.resolve("prometheus.yaml"),
                Files.readString(MONITORING.resolve("prometheus.yaml"))
                        .replace("10s", "1s")
                        .replaceAll(
                                "targets: .*",
                                "targets: "
                                        + watched.stream()
                                                .map(process -> "\"" + process + "\"")
                                                .toList()));
        return new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + folder.resolve("prometheus.yaml"),
                        "--storage.tsdb.path=" + folder.resolve("prometheus"),
                        "--web.listen-address=" + listen)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
    }

    private static void awaitAlerts(Endpoint prometheus, Set<String> wanted) {
        await("alerts " + wanted)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(firing(prometheus)).containsAll(wanted));
    }

    private static Set<String> firing(Endpoint prometheus) throws Exception {
        JsonNode alerts =
                new ObjectMapper().readTree(get(prometheus, "/api/v1/alerts")).at("/data/alerts");
        Set<String> names = new TreeSet<>();
        for (JsonNode alert : alerts) {
            if (alert.path("state").asText().equals("firing")) {
                names.add(alert.at("/labels/alertname").asText());
            }
        }
        return names;
    }

    private static String get(Endpoint from, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create("http://" + from + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}

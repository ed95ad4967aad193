package org.morphogen.bench.shards;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.bench.follow.GeneratedState;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.hash.Bytes32;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/** Runs two real parties of some size, and counts what reads cost their nodes and their client. */
public final class CountedParties {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
    private static final String SNAPSHOT = "made";
    private static final int SLOTS_PER_ACCOUNT = 4;
    private static final ByteSize NODE_MEMORY = new ByteSize(1L << 30);

    /** The smallest chunks. With 200,000 accounts, the large tables then have about as many as mainnet's. */
    private static final int CHUNK_ROWS = 128;

    private final Path folder;
    private final SnapshotDirectory snapshot;

    /** What one read costs: the busiest node's scanned bytes, added up over the round trips, and the client's traffic. */
    public record Cost(long scannedBytes, long clientBytes) {}

    public record Costs(Cost account, Cost estimate) {}

    /** Builds the state that all parties serve. */
    public CountedParties(Path folder, int accounts) throws IOException {
        this.folder = folder;
        Path export = folder.resolve("state");
        GeneratedState.of(accounts, SLOTS_PER_ACCOUNT * accounts, 0).write(Files.newOutputStream(export), List.of());
        SnapshotPlan plan = new SnapshotPlan(
                new SnapshotBlock.WithRootOfState(1, Bytes32.ZERO),
                Optional.of(new StatePlan(TableInput.file(export), Optional.empty(), Optional.empty(), false)),
                List.of(),
                Optional.empty(),
                LoadFactor.DEFAULT,
                OptionalInt.of(CHUNK_ROWS),
                Manifest.DEFAULT_RENEW_BLOCKS);
        snapshot = SnapshotBuilder.build(plan, folder.resolve(SNAPSHOT), BuildListener.SILENT)
                .snapshot();
    }

    /**
     * Returns the costs with each client library.
     *
     * @param launcher starts the servers
     * @param classPaths each has a client library
     */
    public List<Costs> count(Path launcher, int nodes, int replicas, List<String> classPaths)
            throws IOException, InterruptedException {
        Path own = Files.createTempDirectory(folder, "parties-");
        try (LocalCluster cluster = new LocalCluster(new ClusterPlan(launcher, own, nodes, replicas, NODE_MEMORY))) {
            List<String> monitoring = new ArrayList<>();
            for (int node = 0; node < nodes; node++) {
                monitoring.add(cluster.freeEndpoint().toString());
                append(cluster.party(0).nodeSettings(node), "httpListen: " + monitoring.getLast());
            }
            publish(cluster.party(0), nodes);
            publish(cluster.party(1), nodes);
            // A hedge, a probe or an audit would count as the client's scan.
            append(cluster.clientSettings(), "lookupDeadline: 5min");
            List<Costs> costs = new ArrayList<>();
            for (String classPath : classPaths) {
                costs.add(read(classPath, cluster.clientSettings(), monitoring));
            }
            return costs;
        }
    }

    private void publish(LocalParty party, int nodes) throws IOException {
        FollowChainBench.link(snapshot, party.snapshots().resolve(SNAPSHOT));
        append(party.coordinatorSettings(), "probe: {parties: none}\ncompareEvery: 0");
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(nodes, READY_TIMEOUT);
            admin.publish(SNAPSHOT, _ -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
        }
    }

    private static void append(Path settings, String lines) throws IOException {
        Files.writeString(settings, lines + "\n", StandardOpenOption.APPEND);
    }

    private Costs read(String classPath, Path settings, List<String> monitoring)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                CountingClient.class.getName(),
                settings.toString(),
                snapshot.manifest().block().stateRoot().hex()));
        command.addAll(monitoring);
        Path log = settings.resolveSibling("client.log");
        Process client = new ProcessBuilder(command).redirectError(log.toFile()).start();
        String printed = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (client.waitFor() != 0) {
            throw new IllegalStateException("the client has failed: " + Files.readString(log));
        }
        long[] bytes = Stream.of(printed.lines().toList().getLast().split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Costs(new Cost(bytes[0], bytes[1]), new Cost(bytes[2], bytes[3]));
    }
}

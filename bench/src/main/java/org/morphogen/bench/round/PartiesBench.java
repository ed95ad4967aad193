package org.morphogen.bench.round;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.round.PlainKey;
import org.morphogen.client.round.Round;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.round.RoundPlan;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;

/** Two parties of real processes that take rounds, and a client. */
public final class PartiesBench implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** Lookups in one full message. */
    public static final int BATCH = 255;

    private static final int ASKING = 8;

    private final LocalCluster cluster;
    private final MorphogenClient client;
    private int started;

    /** Starts both parties with one node each. */
    public PartiesBench(Path folder) throws IOException {
        this.cluster =
                new LocalCluster(new ClusterPlan(ClusterPlan.ownLauncher(), folder, 1, 1, new ByteSize(256 << 20)));
        try {
            for (int party = 0; party < 2; party++) {
                Files.writeString(
                        cluster.party(party).coordinatorSettings(),
                        "rounds:\n  memory: 128MiB\n",
                        StandardOpenOption.APPEND);
            }
            cluster.launch();
            cluster.awaitNodes();
            for (int party = 0; party < 2; party++) {
                SnapshotBuilder.build(
                        MainnetGenesis.plan(OptionalInt.empty()),
                        cluster.party(party).snapshots().resolve("genesis"),
                        BuildListener.SILENT);
                try (PartyAdminClient admin = new PartyAdminClient(cluster.party(party))) {
                    admin.publish("genesis", progress -> {});
                }
            }
            this.client = MorphogenClient.connect(SettingsFile.load(cluster.clientSettings(), ClientSettings.class));
        } catch (RuntimeException | IOException e) {
            cluster.close();
            throw e;
        }
    }

    private Round round(int pairs) {
        Round round = client.rounds().start("bench-" + started++, RoundPlan.of("a"));
        Map<PlainKey, byte[]> all = new HashMap<>();
        for (int i = 0; i < pairs; i++) {
            all.put(key(i), ByteBuffer.allocate(Long.BYTES).putLong(i).array());
        }
        round.publish("a", all);
        return round;
    }

    private static PlainKey key(int number) {
        return PlainKey.of("key-" + number);
    }

    /** Returns how long it takes from the end of the last publication of a small round until a key was read. */
    public long untilFirstLookupNanos() {
        Round round = round(1_000);
        long start = System.nanoTime();
        round.await(TIMEOUT);
        if (round.lookup(key(1)).isEmpty()) {
            throw new IllegalStateException("a key was not found");
        }
        return System.nanoTime() - start;
    }

    /** Starts a large round, whose table is not worth fetching, and returns what reads it. */
    public Reading reading(int pairs) {
        Round round = round(pairs);
        round.await(TIMEOUT);
        List<ProcessHandle> nodes = cluster.processes().stream()
                .filter(process -> process.name().contains(" node"))
                .map(process -> ProcessHandle.of(process.pid()).orElseThrow())
                .toList();
        return new Reading(round, pairs, nodes);
    }

    /**
     * What lookups have cost.
     *
     * @param perSecond lookups in a second
     * @param clientMicros processor time that the client spent on one
     * @param nodeMicros processor time that each node spent on one
     */
    public record Cost(double perSecond, double clientMicros, double nodeMicros) {}

    /** Lookups in one round. */
    public record Reading(Round round, int pairs, List<ProcessHandle> nodes) {
        /** Has several callers read full batches for a while. */
        public Cost read(Duration time) throws Exception {
            Duration client = processorTime(List.of(ProcessHandle.current()));
            Duration node = processorTime(nodes);
            long start = System.nanoTime();
            long read = readUntil(start + time.toNanos());
            double seconds = (System.nanoTime() - start) / 1e9;
            Duration clientAfter = processorTime(List.of(ProcessHandle.current()));
            Duration nodeAfter = processorTime(nodes);
            return new Cost(
                    read / seconds,
                    clientAfter.minus(client).toNanos() / 1e3 / read,
                    nodeAfter.minus(node).toNanos() / 1e3 / read / nodes.size());
        }

        private static Duration processorTime(List<ProcessHandle> processes) {
            return processes.stream()
                    .map(process -> process.info().totalCpuDuration().orElseThrow())
                    .reduce(Duration.ZERO, Duration::plus);
        }

        private long readUntil(long end) throws Exception {
            long read = 0;
            try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<Long>> all = new ArrayList<>();
                for (int caller = 0; caller < ASKING; caller++) {
                    SplittableRandom random = new SplittableRandom(caller);
                    all.add(callers.submit(() -> {
                        long done = 0;
                        while (System.nanoTime() < end) {
                            done += batch(random);
                        }
                        return done;
                    }));
                }
                for (Future<Long> one : all) {
                    read += one.get();
                }
            }
            return read;
        }

        private int batch(SplittableRandom random) {
            List<PlainKey> keys = random.ints(BATCH, 0, pairs)
                    .distinct()
                    .mapToObj(PartiesBench::key)
                    .toList();
            return round.lookupPresent(keys).size();
        }
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}

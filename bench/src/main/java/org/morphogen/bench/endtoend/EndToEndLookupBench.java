package org.morphogen.bench.endtoend;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;

/**
 * Measures questions that are sent over loopback gRPC to a shard node of a real party: lookups in one table, or in one table
 * after the other. The node runs in its own process and holds one shard.
 */
public final class EndToEndLookupBench implements AutoCloseable {
    private static final int STREAMS = 4;
    private static final int IN_FLIGHT = 192;
    private static final int WAYS = 3;
    private static final int DIFFERENT_QUESTIONS = 512;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final int ANSWER_SECONDS = 60;
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(ANSWER_SECONDS);
    private static final String SNAPSHOT = "noise";

    private final LocalCluster cluster;
    private final QuerySender load;
    /** Different questions; each is a message for each table, sent when the one before is answered. */
    private final List<List<QueryRequest>> questions = new ArrayList<>();

    /**
     * Starts one party with one shard node and waits until it serves. The other party is not started: in production it
     * runs on other machines, and here it would take half of the cores.
     *
     * @param folder a new folder for all files of the processes
     * @param tables the tables in which each question looks something up, in this order
     */
    public EndToEndLookupBench(Path folder, String engine, List<RandomTable> tables) throws IOException {
        long bytes = tables.stream().mapToLong(RandomTable::bytes).sum();
        ByteSize memory = new ByteSize(bytes + (64L << 20));
        cluster = new LocalCluster(new ClusterPlan(ClusterPlan.ownLauncher(), folder, 1, 1, memory));
        LocalParty party = cluster.party(0);
        Files.writeString(party.nodeSettings(0), "engine: " + engine + "\ncheckRate: 0\n", StandardOpenOption.APPEND);
        Path snapshot = party.snapshots().resolve(SNAPSHOT);
        Manifest manifest = RandomSnapshot.write(snapshot, tables);
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(1, READY_TIMEOUT);
            admin.publish(SNAPSHOT, progress -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
            var serving = admin.status().getView().getServing();
            String address = serving.getShards(0).getReplicas(0).getEndpoint();
            for (int i = 0; i < DIFFERENT_QUESTIONS; i++) {
                questions.add(question(tables, manifest, serving));
            }
            load = new QuerySender(Endpoint.parse(address), STREAMS);
        }
    }

    private static List<QueryRequest> question(List<RandomTable> tables, Manifest manifest, ServedGeneration serving) {
        List<QueryRequest> messages = new ArrayList<>();
        for (int i = 0; i < tables.size(); i++) {
            messages.add(lookup(tables.get(i), manifest.tables().get(i).geometry(), serving));
        }
        return messages;
    }

    private static QueryRequest lookup(RandomTable table, ChunkGeometry geometry, ServedGeneration serving) {
        DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
        EpochBinding epoch = serving.getHead();
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setGeneration(serving.getGeneration())
                .setEpoch(epoch.getEpoch())
                .setEpochMark(epoch.getDigest().substring(0, Epoch.MARK_BYTES))
                .setTable(table.name());
        for (int way = 0; way < WAYS; way++) {
            WayKeys.Builder keys = WayKeys.newBuilder()
                    .setWay(way)
                    .addChunks(ChunkRange.newBuilder().setCount(geometry.chunksPerWay()));
            for (int i = 0; i < table.keysPerWay(); i++) {
                long row = ThreadLocalRandom.current().nextLong(geometry.rowsPerWay());
                var key = generator.generate(geometry.domain(), row).party0();
                keys.addKeys(ByteString.copyFrom(DpfKeyCodec.encode(key)));
            }
            request.addWays(keys);
        }
        return request.build();
    }

    /** Asks a random question. Calls {@code whenDone} once: with true when all is answered, with false if a query failed. */
    private void ask(Consumer<Boolean> whenDone) {
        ask(questions.get(ThreadLocalRandom.current().nextInt(questions.size())), whenDone);
    }

    private void ask(List<QueryRequest> messages, Consumer<Boolean> whenDone) {
        load.send(messages.getFirst(), answered -> {
            if (answered && messages.size() > 1) {
                ask(messages.subList(1, messages.size()), whenDone);
            } else {
                whenDone.accept(answered);
            }
        });
    }

    /**
     * Measures lookups that are sent one after another. The baseline scans the same amount of memory in this process,
     * without gRPC.
     */
    public Iterations atRest(CarouselBench.SingleQueryScans bare, int rounds) throws Exception {
        return Iterations.run(5, rounds, bare::scan, this::oneLookup);
    }

    /** Returns the median time of a few scans in this process, in milliseconds, while the node answers no lookups. */
    public double bareScanMillis(CarouselBench.SingleQueryScans bare) throws Exception {
        return Iterations.run(1, 5, bare::scan, bare::scan).subjectMillis().median();
    }

    private boolean oneLookup() throws Exception {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        ask(answered::complete);
        if (!answered.get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a lookup failed: " + load.lastFailure());
        }
        return true;
    }

    /**
     * Returns how many lookups the node answers in a second at full load, with {@value #IN_FLIGHT} of them always in
     * flight.
     */
    public double saturatedPerSecond(Duration warmUp, Duration time) throws InterruptedException {
        AtomicLong done = new AtomicLong();
        Semaphore room = new Semaphore(IN_FLIGHT);
        long begin = System.nanoTime();
        long counted = begin + warmUp.toNanos();
        long end = counted + time.toNanos();
        while (System.nanoTime() < end) {
            room.acquire();
            ask(succeeded -> {
                long now = System.nanoTime();
                if (succeeded && now >= counted && now < end) {
                    done.incrementAndGet();
                }
                room.release();
            });
        }
        if (!room.tryAcquire(IN_FLIGHT, ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw timeout();
        }
        return done.get() / (time.toNanos() / 1e9);
    }

    /**
     * Sends lookups at this average rate and returns their latencies in nanoseconds. A refused lookup counts as one
     * minute, so that refusing does not look fast.
     */
    public Histogram latenciesAt(double perSecond, Duration time) throws InterruptedException {
        OpenLoopLoad loop = new OpenLoopLoad(this::ask, System::nanoTime, LockSupport::parkNanos);
        loop.run(perSecond, time.toNanos(), System.nanoTime());
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_SECONDS);
        while (load.unanswered() > 0) {
            if (System.nanoTime() > end) {
                throw timeout();
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
        Histogram latency = loop.latencyNanos();
        latency.recordValueWithCount(REFUSED_NANOS, loop.failed());
        return latency;
    }

    /** Returns the number of refused lookups in a histogram of {@link #latenciesAt}. */
    public static long refused(Histogram latency) {
        return latency.getCountBetweenValues(REFUSED_NANOS, latency.getMaxValue());
    }

    private IllegalStateException timeout() {
        return new IllegalStateException(
                load.unanswered() + " lookups have no answer after " + ANSWER_SECONDS + " s: " + load.lastFailure());
    }

    @Override
    public void close() {
        load.close();
        cluster.close();
    }
}

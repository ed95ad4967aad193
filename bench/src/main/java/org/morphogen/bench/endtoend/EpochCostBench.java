package org.morphogen.bench.endtoend;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.ProcessMemory;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaHeader;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.DeltaPieceBuilder;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.ApplyPart;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.cluster.ClusterIdHeader;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * Measures what it costs a shard node to follow the chain. Runs two node processes with the same shard: the first one
 * applies generated blocks; the second one stays at the snapshot and is the baseline.
 */
public final class EpochCostBench implements AutoCloseable {
    private static final int WAYS = 3;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final int ANSWER_SECONDS = 60;
    private static final String SNAPSHOT = "noise";
    /** The most processor time that an idle node takes in a second. */
    private static final Duration IDLE_TIME = Duration.ofMillis(30);

    private final LocalCluster cluster;
    private final ChunkGeometry geometry;
    private final long generation;
    private final long term;
    private final ClusterId clusterId;
    private final List<QuerySender> loads = new ArrayList<>();
    private final ManagedChannel control;
    private final List<Epoch> epochs = new CopyOnWriteArrayList<>();
    private final long followerPid;
    private final long baselinePid;
    private final SplittableRandom random = new SplittableRandom(1);
    private final DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());

    /** Starts one party with two shard nodes and waits until it serves. {@code folder} must be new. */
    public EpochCostBench(Path folder, String engine, int rowBytes, long bytes) throws IOException {
        ByteSize memory = new ByteSize(bytes + (64L << 20));
        cluster = new LocalCluster(new ClusterPlan(ClusterPlan.ownLauncher(), folder, 2, 2, memory));
        LocalParty party = cluster.party(0);
        for (int node = 0; node < 2; node++) {
            Files.writeString(
                    party.nodeSettings(node), "engine: " + engine + "\ncheckRate: 0\n", StandardOpenOption.APPEND);
        }
        geometry = RandomSnapshot.write(party.snapshots().resolve(SNAPSHOT), rowBytes, bytes);
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(2, READY_TIMEOUT);
            admin.publish(SNAPSHOT, progress -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
            var status = admin.status();
            var serving = status.getView().getServing();
            generation = serving.getGeneration();
            term = status.getTerm();
            clusterId = new ClusterId(status.getView().getClusterId());
            epochs.add(DeltaCodec.read(serving.getHead()));
            serving.getShards(0)
                    .getReplicasList()
                    .forEach(replica ->
                            loads.add(new QuerySender(Endpoint.parse(replica.getEndpoint()), TlsSettings.NONE, 1)));
            Endpoint follower =
                    Endpoint.parse(serving.getShards(0).getReplicas(0).getEndpoint());
            Endpoint baseline =
                    Endpoint.parse(serving.getShards(0).getReplicas(1).getEndpoint());
            followerPid = pid(party, follower);
            baselinePid = pid(party, baseline);
            control = GrpcChannels.channel(follower, TlsSettings.NONE, Thread::startVirtualThread);
        }
    }

    private static long pid(LocalParty party, Endpoint node) {
        String name = party.nodeAt(node);
        return party.processes().stream()
                .filter(process -> process.name().endsWith(name))
                .findFirst()
                .orElseThrow()
                .pid();
    }

    /**
     * The memory use of both node processes.
     *
     * @param matrix bytes of the rows that each node holds
     * @param follower resident bytes of the process that follows the chain
     * @param baseline resident bytes of the process that stays at the snapshot
     */
    public record Memory(long matrix, long follower, long baseline) {}

    /** Returns the current memory use of both node processes. */
    public Memory memory() throws IOException {
        return new Memory(
                WAYS * geometry.rowsPerWay() * geometry.rowBytes(),
                ProcessMemory.resident(followerPid),
                ProcessMemory.resident(baselinePid));
    }

    /**
     * Sends a block that changes {@code rows} rows to the node that follows the chain. Returns the nanoseconds until
     * the node acknowledges it.
     */
    public long apply(int rows) throws Exception {
        TreeMap<ChunkId, TreeMap<Integer, byte[]>> changed = new TreeMap<>();
        for (int i = 0; i < rows; i++) {
            long row = random.nextLong(geometry.rowsPerWay());
            byte[] diff = new byte[geometry.rowBytes()];
            random.nextBytes(diff);
            ChunkId chunk = new ChunkId(RandomSnapshot.TABLE, random.nextInt(WAYS), (int) (row / geometry.chunkRows()));
            changed.computeIfAbsent(chunk, _ -> new TreeMap<>()).put((int) (row % geometry.chunkRows()), diff);
        }
        List<DeltaPiece> pieces = new ArrayList<>();
        changed.forEach((chunk, diffs) -> {
            DeltaPieceBuilder piece = new DeltaPieceBuilder(chunk, geometry.rowBytes());
            diffs.forEach(piece::add);
            pieces.add(piece.build());
        });
        Epoch head = epochs.getLast();
        DeltaHeader header = new DeltaHeader(
                head.digest(),
                head.number() + 1,
                new BlockInfo(
                        head.block().number() + 1,
                        head.block().hash(),
                        head.block().stateRoot()),
                head.block().hash(),
                head.overflow(),
                pieces.stream().map(DeltaPiece::digest).toList());
        long nanos = send(header, pieces);
        epochs.add(header.epoch());
        return nanos;
    }

    /** Waits, for a minute at most, until the node has finished the merges and checkpoints that a rush of blocks leaves. */
    public void awaitIdle() throws InterruptedException {
        ProcessHandle follower = ProcessHandle.of(followerPid).orElseThrow();
        for (int second = 0; second < ANSWER_SECONDS; second++) {
            Duration before = follower.info().totalCpuDuration().orElseThrow();
            Thread.sleep(Duration.ofSeconds(1));
            if (follower.info().totalCpuDuration().orElseThrow().minus(before).compareTo(IDLE_TIME) <= 0) {
                return;
            }
        }
    }

    private long send(DeltaHeader header, List<DeltaPiece> pieces) throws Exception {
        CompletableFuture<ApplyResponse> answer = new CompletableFuture<>();
        long begin = System.nanoTime();
        StreamObserver<ApplyPart> call = NodeControlServiceGrpc.newStub(control)
                .withInterceptors(ClusterIdHeader.sending(() -> Optional.of(clusterId)))
                .apply(new First<>(answer));
        call.onNext(ApplyPart.newBuilder()
                .setStart(ApplyStart.newBuilder()
                        .setTerm(term)
                        .setGeneration(generation)
                        .setHeader(DeltaCodec.write(header)))
                .build());
        pieces.forEach(piece -> call.onNext(
                ApplyPart.newBuilder().setPiece(DeltaCodec.write(piece)).build()));
        call.onCompleted();
        answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        return System.nanoTime() - begin;
    }

    /**
     * Measures lookups at the node that follows the chain, one at a time. The baseline sends them to the node that
     * stays at the snapshot.
     *
     * @param back how many epochs behind the head to look up; 0 for the head
     */
    public Iterations lookups(int back, int rounds) throws Exception {
        return Iterations.run(
                10,
                rounds,
                () -> lookup(loads.get(1), epochs.getFirst()),
                () -> lookup(loads.get(0), epochs.get(epochs.size() - 1 - back)));
    }

    /**
     * Measures {@link #lookups} at the head while the node applies blocks. Every {@code pace}, a block arrives that
     * changes {@code rows} rows.
     */
    public Iterations lookupsDuringBlocks(int rows, Duration pace, int rounds) throws Exception {
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Void> blocks =
                CompletableFuture.runAsync(() -> applyBlocks(rows, pace, stopped), Thread::startVirtualThread);
        try {
            return lookups(0, rounds);
        } finally {
            stopped.set(true);
            blocks.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void applyBlocks(int rows, Duration pace, AtomicBoolean stopped) {
        try {
            while (!stopped.get()) {
                Thread.sleep(pace);
                apply(rows);
            }
        } catch (Exception e) {
            throw new IllegalStateException("a block failed", e);
        }
    }

    private boolean lookup(QuerySender load, Epoch at) throws Exception {
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setGeneration(generation)
                .setEpoch(at.number())
                .setEpochMark(ByteString.copyFrom(at.mark()))
                .setTable(RandomSnapshot.TABLE);
        for (int way = 0; way < WAYS; way++) {
            var key = generator
                    .generate(geometry.domain(), random.nextLong(geometry.rowsPerWay()))
                    .party0();
            request.addWays(WayKeys.newBuilder()
                    .setWay(way)
                    .addChunks(ChunkRange.newBuilder().setCount(geometry.chunksPerWay()))
                    .addKeys(ByteString.copyFrom(DpfKeyCodec.encode(key))));
        }
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        load.send(request.build(), answered::complete);
        if (!answered.get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a lookup failed: " + load.lastFailure());
        }
        return true;
    }

    @Override
    public void close() {
        loads.forEach(QuerySender::close);
        control.shutdownNow();
        cluster.close();
    }

    private record First<T>(CompletableFuture<T> answer) implements StreamObserver<T> {
        @Override
        public void onNext(T value) {
            answer.complete(value);
        }

        @Override
        public void onError(Throwable failed) {
            answer.completeExceptionally(failed);
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(new IllegalStateException("no answer"));
        }
    }
}

package org.morphogen.coordinator.health.digest;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ChunkDigestsRequest;
import org.morphogen.protocol.v1.ChunkDigestsResponse;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.ChunkReplicas;
import org.morphogen.protocol.v1.DigestsRequest;
import org.morphogen.protocol.v1.DigestsStart;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ReplicaDigest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;

/**
 * Requests the digests of all served chunks at one epoch from every node that holds them, so that replicas can be
 * compared. Each request covers one chunk, so a node's scans continue and no call takes long. Immutable and
 * thread-safe.
 */
public final class DigestCollector {
    /**
     * Longest time for a node to compute the digest of one chunk, at most 1 GiB, while it is busy with queries;
     * includes the wait for other callers.
     */
    private static final Duration CHUNK_DEADLINE = Duration.ofMinutes(2);

    private static final Duration PAUSE_WHEN_BUSY = Duration.ofMillis(500);

    private final Function<String, Optional<NodeLink>> nodes;
    private final long term;
    private final ServedGeneration serving;
    private final EpochBinding at;

    /**
     * Prepares the requests for the digests of the served generation's chunks. Fails with EPOCH_OUTSIDE_WINDOW if the
     * epoch that {@code request} names cannot be answered.
     *
     * @param nodes returns the connection for calls to a registered node, by node id
     * @param term the newest known leader's term, which the requests carry
     */
    public DigestCollector(
            Function<String, Optional<NodeLink>> nodes, long term, ServedGeneration serving, DigestsRequest request) {
        this.nodes = nodes;
        this.term = term;
        this.serving = serving;
        this.at = RequestedEpoch.of(request, serving);
    }

    /** Returns the message that precedes the digests: their generation and epoch, and the number of chunks. */
    public DigestsStart start(int party) {
        return DigestsStart.newBuilder()
                .setParty(party)
                .setGeneration(serving.getGeneration())
                .setSnapshotDigest(serving.getSnapshotDigest())
                .setEpoch(at)
                .setChunks(serving.getShardsList().stream()
                        .mapToInt(shard -> (int) chunks(shard).count())
                        .sum())
                .build();
    }

    /**
     * Requests the digests of all chunks: for different shards at the same time, for the chunks of one shard one after
     * another. Returns after the last chunk.
     *
     * @param onChunk receives each chunk with the digests from its replicas, on several threads
     * @param cancelled whether to stop, because the caller has cancelled
     */
    public void run(Consumer<ChunkReplicas> onChunk, BooleanSupplier cancelled) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Void>> shards = serving.getShardsList().stream()
                    .map(shard -> CompletableFuture.runAsync(
                            () -> chunks(shard)
                                    .takeWhile(_ -> !cancelled.getAsBoolean())
                                    .forEach(chunk -> onChunk.accept(ask(shard, chunk, threads))),
                            threads))
                    .toList();
            CompletableFuture.allOf(shards.toArray(CompletableFuture[]::new)).join();
        }
    }

    private static Stream<ChunkRef> chunks(Shard shard) {
        return shard.getChunksList().stream().flatMap(DigestCollector::chunks);
    }

    private static Stream<ChunkRef> chunks(WayChunks way) {
        return way.getRangesList().stream()
                .flatMapToInt(range -> IntStream.range(range.getFirst(), range.getFirst() + range.getCount()))
                .mapToObj(index -> ChunkRef.newBuilder()
                        .setTable(way.getTable())
                        .setWay(way.getWay())
                        .setIndex(index)
                        .build());
    }

    private ChunkReplicas ask(Shard shard, ChunkRef chunk, ExecutorService threads) {
        List<CompletableFuture<ReplicaDigest>> answers = shard.getReplicasList().stream()
                .map(replica -> CompletableFuture.supplyAsync(() -> ask(replica, chunk), threads))
                .toList();
        ChunkReplicas.Builder all = ChunkReplicas.newBuilder().setChunk(chunk);
        answers.forEach(answer -> all.addReplicas(answer.join()));
        return all.build();
    }

    private ReplicaDigest ask(Replica replica, ChunkRef chunk) {
        ReplicaDigest.Builder digest = ReplicaDigest.newBuilder().setNodeId(replica.getNodeId());
        Optional<NodeLink> node = nodes.apply(replica.getNodeId());
        if (node.isEmpty()) {
            return digest.setProblem("not registered in ZooKeeper").build();
        }
        try {
            return answer(node.get(), chunk).getChunksList().stream()
                    .filter(answered -> answered.getChunk().equals(chunk))
                    .findFirst()
                    .map(answered -> digest.setSha256(answered.getSha256()))
                    .orElseGet(() -> digest.setProblem("does not hold it, or not yet"))
                    .build();
        } catch (MorphogenException e) {
            return digest.setProblem(e.explain()).build();
        }
    }

    /** Requests the digest of a chunk from a node, and tries again while the node is busy with other callers. */
    private ChunkDigestsResponse answer(NodeLink node, ChunkRef chunk) {
        ChunkDigestsRequest request = ChunkDigestsRequest.newBuilder()
                .setTerm(term)
                .setGeneration(serving.getGeneration())
                .setEpoch(at.getEpoch())
                .setEpochMark(ByteString.copyFrom(DeltaCodec.read(at).mark()))
                .addChunks(chunk)
                .build();
        long endNanos = System.nanoTime() + CHUNK_DEADLINE.toNanos();
        while (true) {
            long leftNanos = endNanos - System.nanoTime();
            try {
                return node.chunkDigests(request, Duration.ofNanos(leftNanos)).join();
            } catch (CompletionException e) {
                MorphogenException failure = FailureCodec.fromStatus(
                        "Node", Optional.ofNullable(e.getCause()).orElse(e));
                if (failure.reason() != FailureReason.BUSY || leftNanos < 2 * PAUSE_WHEN_BUSY.toNanos() || !paused()) {
                    throw failure;
                }
            }
        }
    }

    private static boolean paused() {
        try {
            Thread.sleep(PAUSE_WHEN_BUSY);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

package org.morphogen.node.handover;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.node.epoch.CheckpointWriter;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.protocol.v1.CopyRequest;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies chunks of one generation from other replicas, which the leader has named, each into a file. If a copy fails,
 * an older file of the chunk stays unchanged. Thread-safe; calls block.
 */
public final class ChunkCopier {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkCopier.class);

    private final int party;
    private final long generation;
    private final DonorReplicas donors;
    private final TlsSettings tls;
    private final Executor executor;
    private final UnfinishedFile.Opener opener;
    private final CrashPointListener watch;

    /**
     * Creates a copier for one generation.
     *
     * @param donors the replicas to copy from
     * @param opener opens the files that receive the rows
     */
    public ChunkCopier(
            int party,
            long generation,
            DonorReplicas donors,
            TlsSettings tls,
            Executor executor,
            UnfinishedFile.Opener opener,
            CrashPointListener watch) {
        this.party = party;
        this.generation = generation;
        this.donors = donors;
        this.tls = tls;
        this.executor = executor;
        this.opener = opener;
        this.watch = watch;
    }

    /**
     * A chunk to copy from another replica.
     *
     * @param bytes size of the chunk's rows
     * @param rowBytes size of one row
     * @param file the file to write
     */
    public record Target(ChunkId chunk, long bytes, int rowBytes, Path file) {}

    /**
     * Copies a chunk: tries each replica that the leader has named once, until one succeeds. The file is then complete,
     * correct and survives a crash. Fails with UNAVAILABLE if no replica is named, with STORAGE_FAILED, or with the
     * failure of the last replica.
     *
     * @param come told again and again how many bytes have come
     */
    public void copy(Target target, EpochStore.ArrivingChunk arrival, LongConsumer come) {
        DonorReplicas.Named named = donors.named();
        if (named.endpoints().isEmpty()) {
            throw FailureReason.UNAVAILABLE.because(
                    "This node needs its rows from another replica, but the leader has named none that has them. Start"
                            + " the shard's other nodes; if there is none, 'morphogen admin status' explains how"
                            + " to recover.");
        }
        try {
            copyFromAny(target, arrival, named, come);
        } catch (IOException e) {
            throw StorageFailures.failed("write", target.file(), e);
        }
    }

    /**
     * Tries the replicas in turn. If this machine's own disk fails, gives up at once, since no other replica can help.
     */
    private void copyFromAny(
            Target target, EpochStore.ArrivingChunk arrival, DonorReplicas.Named named, LongConsumer come)
            throws IOException {
        MorphogenException last = FailureReason.UNAVAILABLE.because("No donor.");
        for (Endpoint donor : named.endpoints()) {
            try {
                copy(target, arrival, donor, named.term(), come);
                return;
            } catch (MorphogenException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                last = e;
            }
        }
        throw last;
    }

    private void copy(Target target, EpochStore.ArrivingChunk arrival, Endpoint donor, long term, LongConsumer come)
            throws IOException {
        CopyRequest request = CopyRequest.newBuilder()
                .setTerm(term)
                .setParty(party)
                .setGeneration(generation)
                .setFromEpoch(arrival.oldest())
                .setChunk(CopyReceiver.chunk(target.chunk()))
                .build();
        ManagedChannel channel = GrpcChannels.channel(donor, tls, executor);
        Channel calls = ClientInterceptors.intercept(channel, donors.statingCluster());
        try (CopyReceiver call = CopyReceiver.start(calls, "Replica " + donor + ", chunk " + target.chunk(), request)) {
            Epoch epoch = call.epoch(target.bytes(), arrival);
            try (CheckpointWriter writer =
                    CheckpointWriter.begin(opener, target.file(), target.rowBytes(), target.bytes(), watch)) {
                call.rows(epoch, target.bytes(), writer, come);
            }
            LOG.info("Generation {}: chunk {} copied from {} at epoch {}", generation, target.chunk(), donor, epoch);
        } finally {
            channel.shutdownNow();
        }
    }
}

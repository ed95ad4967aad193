package org.morphogen.node.handover;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.ChunkAtEpoch;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.protocol.v1.CopyEnd;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.protocol.v1.CopyStart;
import org.morphogen.server.grpc.StreamSender;
import org.morphogen.snapshot.ChunkDigest;

/**
 * Sends chunks to other replicas that lack them. Each chunk is sent at an epoch of the window, which stays readable
 * meanwhile; scans and merges go on. Sends at most {@link #MAX_AT_ONCE} chunks at once, each with two MiB of rows on
 * the heap. Thread-safe.
 */
public final class ChunkSender {
    /**
     * Maximum number of chunks that a node sends to other replicas at once; low, so that queries are hardly slowed
     * down.
     */
    public static final int MAX_AT_ONCE = 2;

    private final Semaphore permits = new Semaphore(MAX_AT_ONCE);
    private final SendingPace pace;

    public ChunkSender(SendingPace pace) {
        this.pace = pace;
    }

    /**
     * Starts to send a chunk to another replica, and returns. Call it on the gRPC call's own thread, before the call's
     * method returns. Fails with BUSY or with CHUNK_NOT_HELD.
     *
     * @param pin keeps the chunk's epoch readable; this method takes it over, unless it fails
     */
    public void send(ChunkAtEpoch chunk, EpochTimeline.Pin pin, ServerCallStreamObserver<CopyPart> receiver) {
        ChunkLease lease = chunk.chunk().lease().orElseThrow(() -> notHeld(chunk.chunk()));
        try {
            start(chunk, lease, pin, receiver);
        } catch (RuntimeException | Error e) {
            lease.close();
            throw e;
        }
    }

    private void start(
            ChunkAtEpoch chunk, ChunkLease lease, EpochTimeline.Pin pin, ServerCallStreamObserver<CopyPart> receiver) {
        if (!permits.tryAcquire()) {
            throw FailureReason.BUSY.because(
                    "This node is already sending " + MAX_AT_ONCE + " chunks, its limit. Retry later.");
        }
        try {
            Runnable done = () -> {
                pin.close();
                lease.close();
                permits.release();
            };
            StreamSender.start(receiver, sender -> sendRows(chunk, lease, sender), done, () -> {});
        } catch (RuntimeException | Error e) {
            permits.release();
            throw e;
        }
    }

    private void sendRows(ChunkAtEpoch chunk, ChunkLease lease, StreamSender<CopyPart> sender)
            throws InterruptedException {
        ChunkDigest digest = new ChunkDigest(lease.rows().rowBytes());
        sender.send(CopyPart.newBuilder()
                .setStart(CopyStart.newBuilder()
                        .setEpoch(DeltaCodec.write(chunk.epoch().epoch()))
                        .setTotalBytes(chunk.bytes()))
                .build());
        chunk.forEachPiece(lease.rows(), (piece, bytes) -> {
            pace.await(bytes);
            digest.update(ByteBuffer.wrap(piece, 0, bytes));
            // A copy, since the array is reused while gRPC is still sending the message.
            sender.send(CopyPart.newBuilder()
                    .setData(ByteString.copyFrom(piece, 0, bytes))
                    .build());
        });
        sender.send(CopyPart.newBuilder()
                .setEnd(CopyEnd.newBuilder().setSha256(DeltaCodec.bytes(digest.finish())))
                .build());
    }

    private static MorphogenException notHeld(LiveChunk chunk) {
        return FailureReason.CHUNK_NOT_HELD.because("chunk: this node no longer holds chunk " + chunk.id() + ".");
    }
}

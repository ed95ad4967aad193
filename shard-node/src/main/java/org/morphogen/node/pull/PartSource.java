package org.morphogen.node.pull;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.protocol.v1.PartListRequest;
import org.morphogen.protocol.v1.PartPiece;
import org.morphogen.protocol.v1.PartRequest;
import org.morphogen.protocol.v1.PartServiceGrpc;
import org.morphogen.server.part.PartCompression;
import org.morphogen.snapshot.ChunkId;

/**
 * A process that gives parts of a snapshot's chunks. Thread-safe; its calls block.
 *
 * @param name what messages call the process
 * @param channel returns the connection to the process
 * @param timeout time without an answer after which a request for a part counts as lost
 */
record PartSource(String name, Bytes32 snapshot, Supplier<? extends Channel> channel, Duration timeout) {
    /**
     * Returns which parts of a chunk the process has.
     *
     * @param longest time limit for the answer; coordinators have to read the chunk for it
     */
    PartList list(ChunkId chunk, Duration longest) throws InterruptedException {
        try {
            return PartServiceGrpc.newBlockingV2Stub(channel.get())
                    .withDeadlineAfter(longest.toMillis(), TimeUnit.MILLISECONDS)
                    .list(PartListRequest.newBuilder()
                            .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                            .setChunk(DeltaCodec.write(chunk))
                            .build());
        } catch (StatusException e) {
            throw failure(chunk, e);
        }
    }

    /** Fetches a part of {@code bytes} bytes. The rows are not checked yet. */
    byte[] fetch(ChunkId chunk, int part, int bytes) throws InterruptedException {
        BlockingClientCall<?, PartPiece> call = PartServiceGrpc.newBlockingV2Stub(channel.get())
                .withDeadlineAfter(SnapshotSources.LONGEST_CALL.toMillis(), TimeUnit.MILLISECONDS)
                .fetch(PartRequest.newBuilder()
                        .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                        .setChunk(DeltaCodec.write(chunk))
                        .setPart(part)
                        .build());
        try {
            return collect(chunk, call, bytes);
        } catch (TimeoutException e) {
            throw FailureReason.DEADLINE_PASSED.because(
                    name + ", chunk " + chunk + ": no data received for " + timeout.toSeconds() + " s.");
        } catch (StatusException e) {
            throw failure(chunk, e);
        } finally {
            call.cancel("The part has been received, or will be fetched elsewhere.", null);
        }
    }

    private byte[] collect(ChunkId chunk, BlockingClientCall<?, PartPiece> call, int bytes)
            throws InterruptedException, TimeoutException, StatusException {
        byte[] data = new byte[bytes];
        int length = 0;
        boolean packed = false;
        PartPiece piece = call.read(timeout.toMillis(), TimeUnit.MILLISECONDS);
        while (piece != null) {
            packed = piece.getPacked();
            if (piece.getData().size() > bytes - length) {
                throw misbehaves(chunk, "sent more bytes than the part contains");
            }
            piece.getData().copyTo(data, length);
            length += piece.getData().size();
            piece = call.read(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        byte[] sent = length == bytes ? data : Arrays.copyOf(data, length);
        return packed ? PartCompression.unpack(sent, bytes).orElse(sent) : sent;
    }

    /** Creates the exception PARTY_MISBEHAVES, which names the process and the chunk. */
    MorphogenException misbehaves(ChunkId chunk, String what) {
        return FailureReason.PARTY_MISBEHAVES.because(name + " " + what + ": " + chunk.fileName() + ".");
    }

    private MorphogenException failure(ChunkId chunk, StatusException thrown) {
        return FailureCodec.fromStatus(name + ", " + chunk.fileName(), thrown);
    }
}

package org.morphogen.node.handover;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.CheckpointWriter;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.protocol.v1.CopyRequest;
import org.morphogen.protocol.v1.CopyStart;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Limits;

/**
 * Receives one chunk from another replica, and checks everything that the replica sends. Closing it ends the call. Not
 * thread-safe; methods block.
 */
final class CopyReceiver implements AutoCloseable {
    /** Time limit for copying one chunk, because both nodes must keep old deltas until the copy ends. */
    private static final Duration LONGEST_CALL = Duration.ofMinutes(30);

    private final String source;
    private final Context.CancellableContext call;
    private final Iterator<CopyPart> parts;

    private CopyReceiver(String source, Context.CancellableContext call, Iterator<CopyPart> parts) {
        this.source = source;
        this.call = call;
        this.parts = parts;
    }

    /**
     * Starts the call that copies a chunk from another replica.
     *
     * @param source names the replica and the chunk in error messages
     */
    static CopyReceiver start(Channel channel, String source, CopyRequest request) {
        Context.CancellableContext call = Context.current().withCancellation();
        Context outer = call.attach();
        try {
            return new CopyReceiver(
                    source,
                    call,
                    NodeControlServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(LONGEST_CALL.toMillis(), TimeUnit.MILLISECONDS)
                            .copy(request));
        } finally {
            call.detach(outer);
        }
    }

    static ChunkRef chunk(ChunkId id) {
        return ChunkRef.newBuilder()
                .setTable(id.table())
                .setWay(id.way())
                .setIndex(id.index())
                .build();
    }

    /**
     * Receives all rows, and completes the file if they match the checksum that the replica sent. Fails with
     * PARTY_MISBEHAVES if they do not.
     *
     * @param epoch epoch of the rows, as returned by {@link #epoch}
     * @param come told after each piece how many bytes have come
     * @throws IOException if the file cannot be written
     */
    void rows(Epoch epoch, long bytes, CheckpointWriter writer, LongConsumer come) throws IOException {
        while (writer.writtenBytes() < bytes) {
            CopyPart part = next();
            require(part.getPartCase() == CopyPart.PartCase.DATA, "ended at " + writer.writtenBytes() + " of " + bytes);
            ByteString data = part.getData();
            require(
                    !data.isEmpty()
                            && data.size() <= Limits.MAX_PIECE_BYTES
                            && data.size() <= bytes - writer.writtenBytes(),
                    "sent " + data.size() + " bytes at " + writer.writtenBytes() + " of " + bytes);
            writer.append(data.asReadOnlyByteBuffer());
            come.accept(writer.writtenBytes());
        }
        CopyPart end = next();
        require(end.getPartCase() == CopyPart.PartCase.END, "sent more than the " + bytes + " bytes of the chunk");
        require(
                writer.finishIf(
                        checked(() -> DeltaCodec.bytes32("sha256", end.getEnd().getSha256())), epoch),
                "sent bytes that do not match its checksum");
    }

    /**
     * Receives the epoch of the rows that the replica is about to send. Fails with PARTY_MISBEHAVES if it cannot be
     * right, or with EPOCH_OUTSIDE_WINDOW if this node does not know that epoch, or no longer does.
     */
    Epoch epoch(long bytes, EpochStore.ArrivingChunk arrival) {
        CopyPart first = next();
        require(first.getPartCase() == CopyPart.PartCase.START, "did not send the epoch first");
        CopyStart start = first.getStart();
        require(start.getTotalBytes() == bytes, "has " + start.getTotalBytes() + " bytes of rows, not " + bytes);
        Epoch epoch = checked(() -> DeltaCodec.read(start.getEpoch()));
        require(epoch.number() >= arrival.oldest(), "sent an older epoch than requested");
        Epoch known = arrival.known(epoch.digest())
                .orElseThrow(() -> FailureReason.EPOCH_OUTSIDE_WINDOW.because(
                        source + ": epoch " + epoch + " is not known on this node (the node may be behind)."));
        require(known.equals(epoch), "reported a different number or block for epoch " + known);
        return known;
    }

    private CopyPart next() {
        try {
            require(parts.hasNext(), "ended early");
            return parts.next();
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(source, e);
        }
    }

    private <T> T checked(Supplier<T> field) {
        try {
            return field.get();
        } catch (IllegalArgumentException e) {
            throw misbehaves("sent invalid data: " + e.getMessage());
        }
    }

    private void require(boolean valid, String problem) {
        if (!valid) {
            throw misbehaves(problem);
        }
    }

    private MorphogenException misbehaves(String what) {
        return FailureReason.PARTY_MISBEHAVES.because(source + ": it " + what + ".");
    }

    @Override
    public void close() {
        call.cancel(null);
    }
}

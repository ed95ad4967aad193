package org.morphogen.node.pull;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.transport.Endpoint;

/** A coordinator or node from which a snapshot can be downloaded. Thread-safe; its calls block. */
final class SnapshotPeer implements AutoCloseable {
    private final Endpoint endpoint;
    private final Supplier<ManagedChannel> opener;
    private @Nullable ManagedChannel channel;
    private boolean closed;

    /**
     * Creates a source without connecting. The connection opens at the first request for a file, so that a coordinator
     * which is never needed costs nothing.
     */
    SnapshotPeer(Endpoint endpoint, Supplier<ManagedChannel> opener) {
        this.endpoint = endpoint;
        this.opener = opener;
    }

    /** Returns the coordinator's address, for messages. */
    String name() {
        return endpoint.toString();
    }

    /**
     * Downloads {@code file} from position {@code offset} to its end into {@code sink}, and checks every piece. What
     * the sink received before a failure is valid. After {@code longest} the call fails, so that a silent coordinator
     * does not block the caller forever; the download can then be continued with another call.
     *
     * @throws IOException if the sink throws it
     */
    void fetch(Bytes32 snapshot, RequestedFile file, long offset, Duration longest, Sink sink) throws IOException {
        FetchRequest request = FetchRequest.newBuilder()
                .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                .setFile(file.name())
                .setOffset(offset)
                .build();
        Context.CancellableContext call = Context.current().withCancellation();
        Context outer = call.attach();
        try {
            consume(
                    SnapshotServiceGrpc.newBlockingStub(channel())
                            .withDeadlineAfter(longest.toMillis(), TimeUnit.MILLISECONDS)
                            .fetch(request),
                    file,
                    offset,
                    sink);
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("Snapshot source " + endpoint + ", " + file.name(), e);
        } finally {
            call.detach(outer);
            call.cancel(null);
        }
    }

    /** Returns this process as one that gives parts of the snapshot's chunks. */
    PartSource parts(Bytes32 snapshot, Duration timeout) {
        return new PartSource("Snapshot source " + endpoint, snapshot, this::channel, timeout);
    }

    private void consume(Iterator<FilePiece> pieces, RequestedFile file, long from, Sink sink) throws IOException {
        long offset = from;
        long total = -1;
        while (pieces.hasNext()) {
            FilePiece piece = pieces.next();
            file.check(name(), offset, piece);
            if (total >= 0 && piece.getTotalBytes() != total) {
                throw file.misbehaves(name(), "changed the reported length");
            }
            total = piece.getTotalBytes();
            sink.take(piece.getData().asReadOnlyByteBuffer());
            offset += piece.getData().size();
        }
        if (offset != total) {
            throw file.misbehaves(name(), "ended the file after " + offset + " bytes");
        }
    }

    private synchronized ManagedChannel channel() {
        if (closed) {
            throw FailureReason.UNAVAILABLE.because("Pulling from " + endpoint + " was stopped.");
        }
        if (channel == null) {
            channel = opener.get();
        }
        return channel;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    /** Receives the bytes of a downloaded file in order. */
    @FunctionalInterface
    interface Sink {
        void take(ByteBuffer data) throws IOException;
    }
}

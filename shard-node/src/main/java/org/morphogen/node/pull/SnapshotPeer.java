package org.morphogen.node.pull;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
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
     * Downloads a small file into memory, and checks every piece. After {@code longest} the call fails, so that a silent
     * coordinator does not block the caller forever.
     */
    byte[] fetch(Bytes32 snapshot, RequestedFile file, Duration longest) {
        FetchRequest request = FetchRequest.newBuilder()
                .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                .setFile(file.name())
                .build();
        Context.CancellableContext call = Context.current().withCancellation();
        Context outer = call.attach();
        try {
            return collect(
                    SnapshotServiceGrpc.newBlockingStub(channel())
                            .withDeadlineAfter(longest.toMillis(), TimeUnit.MILLISECONDS)
                            .fetch(request),
                    file);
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

    private byte[] collect(Iterator<FilePiece> pieces, RequestedFile file) {
        ByteString bytes = ByteString.EMPTY;
        long total = -1;
        while (pieces.hasNext()) {
            FilePiece piece = pieces.next();
            file.check(name(), bytes.size(), piece);
            if (total >= 0 && piece.getTotalBytes() != total) {
                throw file.misbehaves(name(), "changed the reported length");
            }
            total = piece.getTotalBytes();
            bytes = bytes.concat(piece.getData());
        }
        if (bytes.size() != total) {
            throw file.misbehaves(name(), "ended the file after " + bytes.size() + " bytes");
        }
        return bytes.toByteArray();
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
}

package org.morphogen.coordinator.cluster.transfer;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.morphogen.coordinator.fetch.SnapshotSource;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.transport.Endpoint;

/**
 * A coordinator that has the snapshot.
 *
 * @param coordinator its address, for messages
 * @param snapshot names the snapshot
 * @param fetch calls for a file, with a deadline
 */
public record CoordinatorSource(
        Endpoint coordinator, Bytes32 snapshot, BiFunction<FetchRequest, Duration, Iterator<FilePiece>> fetch)
        implements SnapshotSource {
    /** A file that takes longer is fetched with several calls. */
    private static final Duration LONGEST_CALL = Duration.ofMinutes(10);

    /** Asking the same coordinator again does not help against these. */
    private static final Set<FailureReason> REFUSALS =
            Set.of(FailureReason.SNAPSHOT_UNKNOWN, FailureReason.SNAPSHOT_INVALID, FailureReason.NOT_ALLOWED);

    /** Returns a coordinator of the same party. Whoever made the channel closes it. */
    static CoordinatorSource ofParty(Endpoint coordinator, ManagedChannel channel, Bytes32 snapshot) {
        return new CoordinatorSource(
                coordinator,
                snapshot,
                (request, deadline) -> SnapshotServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                        .fetch(request));
    }

    @Override
    public InputStream open(String file, long from) throws IOException {
        Context.CancellableContext call = Context.current().withCancellation();
        Context outer = call.attach();
        try {
            FetchRequest request = FetchRequest.newBuilder()
                    .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                    .setFile(file)
                    .setOffset(from)
                    .build();
            return new Pieces(call, fetch.apply(request, LONGEST_CALL));
        } finally {
            call.detach(outer);
        }
    }

    @Override
    public String toString() {
        return "coordinator " + coordinator + ", ";
    }

    /** The pieces of a file, as one stream. Closing it ends the call. */
    private static final class Pieces extends InputStream {
        private final Context.CancellableContext call;
        private final Iterator<FilePiece> pieces;
        private InputStream piece = InputStream.nullInputStream();

        Pieces(Context.CancellableContext call, Iterator<FilePiece> pieces) {
            this.call = call;
            this.pieces = pieces;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int read = piece.read(into, offset, length);
            while (read < 0 && next()) {
                read = piece.read(into, offset, length);
            }
            return read;
        }

        private boolean next() throws IOException {
            try {
                if (!pieces.hasNext()) {
                    return false;
                }
                piece = pieces.next().getData().newInput();
                return true;
            } catch (StatusRuntimeException e) {
                MorphogenException failure = FailureCodec.fromStatus("The call", e);
                if (REFUSALS.contains(failure.reason())) {
                    throw failure;
                }
                throw new IOException(failure.getMessage(), failure);
            }
        }

        @Override
        public void close() {
            call.cancel(null);
        }
    }
}

package org.morphogen.server.part;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.protocol.v1.PartListRequest;
import org.morphogen.protocol.v1.PartPiece;
import org.morphogen.protocol.v1.PartRequest;
import org.morphogen.protocol.v1.PartServiceGrpc;
import org.morphogen.server.grpc.StreamSender;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Limits;

/**
 * Gives parts of chunks to processes of this party. A part takes up to 8 MiB of memory while it is sent, so only some
 * are sent at once; further requests wait for their turn. Thread-safe.
 */
public final class PartEndpoint extends PartServiceGrpc.PartServiceImplBase {
    /** Time that a request may wait for its turn. It is shorter than the silence that callers accept. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

    private final PartStore store;
    private final Semaphore turns;

    /** Creates the service, which sends {@code maxAtOnce} parts at once. */
    public PartEndpoint(PartStore store, int maxAtOnce) {
        this.store = store;
        this.turns = new Semaphore(maxAtOnce, true);
    }

    @Override
    public void list(PartListRequest request, StreamObserver<PartList> caller) {
        caller.onNext(store.list(DeltaCodec.snapshotDigest(request.getSnapshotDigest()), chunk(request.getChunk())));
        caller.onCompleted();
    }

    @Override
    public void fetch(PartRequest request, StreamObserver<PartPiece> caller) {
        awaitTurn();
        try {
            byte[] rows = store.read(
                    DeltaCodec.snapshotDigest(request.getSnapshotDigest()),
                    chunk(request.getChunk()),
                    request.getPart());
            Optional<byte[]> packed = PartCompression.pack(rows);
            StreamSender.start(
                    caller, pieces(packed.orElse(rows), packed.isPresent()).iterator(), turns::release);
        } catch (RuntimeException | Error e) {
            turns.release();
            throw e;
        }
    }

    private void awaitTurn() {
        try {
            if (!turns.tryAcquire(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS)) {
                throw FailureReason.BUSY.because("This process has reached its limit of concurrent chunk transfers.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("This process is stopping.");
        }
    }

    private static Stream<PartPiece> pieces(byte[] data, boolean packed) {
        return IntStream.iterate(0, at -> at < data.length, at -> at + Limits.MAX_PIECE_BYTES)
                .mapToObj(at -> PartPiece.newBuilder()
                        .setData(UnsafeByteOperations.unsafeWrap(
                                data, at, Math.min(Limits.MAX_PIECE_BYTES, data.length - at)))
                        .setPacked(packed)
                        .build());
    }

    private static ChunkId chunk(ChunkRef chunk) {
        try {
            return new ChunkId(chunk.getTable(), chunk.getWay(), chunk.getIndex());
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because("chunk: " + e.getMessage() + ".");
        }
    }
}

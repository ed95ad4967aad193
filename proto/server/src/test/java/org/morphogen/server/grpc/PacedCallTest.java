package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.server.fairness.Uplink;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A server on a line that carries one piece of a file whenever the test says so. A request's offset is its number of pieces. */
final class PacedCallTest {
    private static final ByteString PIECE = ByteString.copyFrom(new byte[32 << 10]);

    private final Semaphore line = new Semaphore(0);
    private final OpenCalls calls = new OpenCalls(20, 1 << 20, () -> 0);
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        MonotonicClock clock = new MonotonicClock() {
            @Override
            public long nanos() {
                return 0;
            }

            @Override
            public void sleep(Duration time) throws InterruptedException {
                line.acquire();
            }
        };
        Uplink uplink = new Uplink(Optional.of(new ByteSize(1 << 20)), Optional.empty(), clock);
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(new Files()),
                        List.of(),
                        Thread::startVirtualThread,
                        new GrpcServers.Access(
                                ConnectionLimit.ofOwnPort(), calls, List.of(PacedCall.on(uplink)), Caller.STRANGER))
                .start();
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        server.shutdownNow();
    }

    @Test
    void aFileComesWholeAndOnePieceWaitsAtATime() {
        Iterator<FilePiece> pieces = fetch(20);
        await().until(() -> line.hasQueuedThreads() && calls.bytes().taken() > 0);
        assertThat(calls.bytes().taken()).isLessThan(2L * PIECE.size());

        line.release(20);
        List<Long> offsets = new ArrayList<>();
        pieces.forEachRemaining(piece -> offsets.add(piece.getOffset()));

        assertThat(offsets).isEqualTo(LongStream.range(0, 20).boxed().toList());
        await().until(() -> calls.bytes().taken() == 0 && calls.calls().taken() == 0);
    }

    @Test
    void aClientThatLeavesGivesUpItsTurn() {
        var _ = fetch(1);
        await().until(line::hasQueuedThreads);
        channels.getFirst().shutdownNow();
        await().until(() -> !line.hasQueuedThreads() && calls.bytes().taken() == 0);

        line.release();
        assertThat(fetch(1).next().getData()).isEqualTo(PIECE);
    }

    private Iterator<FilePiece> fetch(int pieces) {
        channels.add(GrpcChannels.channel(
                new Endpoint("127.0.0.1", server.getPort()), TlsSettings.NONE, Thread::startVirtualThread));
        List<FilePiece> received = new ArrayList<>();
        Thread reader = Thread.startVirtualThread(() -> {
            try {
                SnapshotServiceGrpc.newBlockingStub(channels.getLast())
                        .fetch(FetchRequest.newBuilder().setOffset(pieces).build())
                        .forEachRemaining(received::add);
            } catch (StatusRuntimeException left) {
                received.clear();
            }
        });
        return Stream.of(reader)
                .flatMap(thread -> {
                    await().until(() -> !thread.isAlive());
                    return received.stream();
                })
                .iterator();
    }

    private static final class Files extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> reader) {
            StreamSender.start(
                    reader,
                    LongStream.range(0, request.getOffset())
                            .mapToObj(offset -> FilePiece.newBuilder()
                                    .setOffset(offset)
                                    .setData(PIECE)
                                    .build())
                            .iterator(),
                    () -> {});
        }
    }
}

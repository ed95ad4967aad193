package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.epoch.ChunkAtEpoch;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.fixture.NodeClient;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.protocol.v1.CopyRequest;
import org.morphogen.protocol.v1.KeepEpochRequest;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;

/**
 * Sending chunks to other replicas: which epoch is sent, which requests are refused, and that the node goes on working
 * meanwhile.
 */
class ChunkSenderTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261202);
    private static final ChunkId WIDE = new ChunkId("wide", 0, 0);
    private static final ChunkId NARROW = new ChunkId("narrow", 1, 4);

    @TempDir
    private Path folder;

    private Pair pair;
    private ManagedChannel channel;

    @BeforeEach
    void start() {
        pair = new Pair(folder, SEED);
        pair.outgrowTheLog();
        channel = smallWindow(pair.donor().endpoint());
    }

    /**
     * Opens a channel with a constant flow-control window that is smaller than a piece: a reader that takes nothing is
     * sent hardly anything.
     */
    private static ManagedChannel smallWindow(Endpoint to) {
        return NettyChannelBuilder.forAddress(to.host(), to.port())
                .usePlaintext()
                .executor(Thread::startVirtualThread)
                .maxInboundMessageSize(Limits.MAX_MESSAGE_BYTES)
                .flowControlWindow(64 << 10)
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        pair.close();
    }

    @Test
    @Tag("slow")
    void rowsAreThoseOfTheirEpochEvenIfTheChainChangesMeanwhile() throws InterruptedException {
        List<Epoch> window = pair.leader().chain().epochs();
        Epoch oldest = window.get(window.size() - Pair.WINDOW);
        Reader reader = new Reader(WIDE, 0);
        assertThat(reader.start()).isEqualTo(oldest);
        byte[] expected = pair.leader().chain().chunk(oldest, WIDE);
        // None of this waits for the reader, which takes nothing now.
        for (int round = 0; round < 4; round++) {
            pair.leader().blocks(Pair.WINDOW, pair.donorStore());
            pair.leader().rewind(round, pair.donorStore());
            pair.assertHoldsItsWindow(pair.donor(), 1);
            assertAnswers();
        }
        assertThat(pair.donorStore().epochs().window().getLast().epoch().number())
                .isGreaterThan(oldest.number());
        assertThat(reader.rest()).isEqualTo(expected);
    }

    @Test
    @Tag("slow")
    void aKeptEpochIsSentAfterTheWindowHasLeftIt() throws InterruptedException {
        Epoch kept = pair.leader().chain().head();
        byte[] expected = pair.leader().chain().chunk(kept, WIDE);
        Context.CancellableContext keeping = Context.ROOT.withCancellation();
        keeping.run(() -> assertThat(NodeControlServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(NodeClient.stating(NodeClient.CLUSTER))
                        .keepEpoch(KeepEpochRequest.newBuilder()
                                .setTerm(pair.leader().term())
                                .setGeneration(1)
                                .setEpoch(kept.number())
                                .setEpochMark(ByteString.copyFrom(kept.mark()))
                                .build())
                        .hasNext())
                .isTrue());
        pair.leader().blocks(3 * Pair.WINDOW, pair.donorStore());
        CopyRequest request = request(WIDE, kept.number()).toBuilder()
                .setEpochDigest(DeltaCodec.bytes(kept.digest()))
                .build();
        Reader reader = new Reader(request);
        assertThat(reader.start()).as("seed %d", SEED).isEqualTo(kept);
        assertThat(reader.rest()).isEqualTo(expected);

        keeping.cancel(null);
        await().until(() -> !isInMemory(kept));
        assertRefused(FailureReason.EPOCH_OUTSIDE_WINDOW, request);
    }

    private boolean isInMemory(Epoch epoch) {
        Optional<EpochTimeline.Pin> pin = pair.donorStore().epochs().pin(epoch.digest());
        pin.ifPresent(EpochTimeline.Pin::close);
        return pin.isPresent();
    }

    private void assertAnswers() {
        var table = pair.snapshot().manifest().table("narrow").orElseThrow();
        try (QueryClient client = new QueryClient(pair.donor().endpoint())) {
            QueryAnswer answer = client.ask(TestQuery.oneRow(pair.snapshot(), table, 5)
                    .at(pair.leader().chain().head())
                    .to(0, 1)
                    .build());
            assertThat(answer.getRows().getWaysCount()).isEqualTo(3);
        }
    }

    @Test
    @Tag("slow")
    void theOldestUsableEpochIsSent() throws InterruptedException {
        List<Epoch> all = pair.leader().chain().epochs();
        for (Epoch from : all) {
            Epoch expected = all.get(Math.max(all.indexOf(from), all.size() - Pair.WINDOW));
            Reader reader = new Reader(NARROW, from.number());
            assertThat(reader.start()).as("from %s, seed %d", from, SEED).isEqualTo(expected);
            assertThat(reader.rest()).isEqualTo(pair.leader().chain().chunk(expected, NARROW));
        }
    }

    @Test
    @Tag("slow")
    void noMoreChunksAreSentAtOnceThanAllowed() throws InterruptedException {
        List<Reader> readers = new ArrayList<>();
        for (int i = 0; i < ChunkSender.MAX_AT_ONCE; i++) {
            Reader reader = new Reader(WIDE, 0);
            reader.start();
            readers.add(reader);
        }
        assertRefused(FailureReason.BUSY, request(NARROW, 0));
        readers.getFirst().cancel();
        await().until(() -> new Reader(NARROW, 0).isSent());
        readers.getLast().rest();
        await().until(() -> new Reader(NARROW, 0).isSent());
    }

    @Test
    @Tag("slow")
    void aCancelledCallReleasesEverything() throws InterruptedException {
        for (int i = 0; i < 5 * ChunkSender.MAX_AT_ONCE; i++) {
            await().until(() -> {
                Reader reader = new Reader(WIDE, 0);
                boolean sent = reader.isSent();
                reader.cancel();
                return sent;
            });
        }
        long used = pair.donor().holder().budget().usedBytes();
        assertThat(used).isPositive();
        pair.donor().holder().generations().drop(1, 0, 1);
        // Leases left over from ended calls would keep the memory in use.
        await().until(() -> pair.donor().holder().budget().usedBytes() == 0);
    }

    @Test
    @Tag("slow")
    void aDroppedChunkIsSentCompletely() throws InterruptedException {
        Reader reader = new Reader(WIDE, 0);
        Epoch epoch = reader.start();
        byte[] expected = pair.leader().chain().chunk(epoch, WIDE);
        pair.donor().holder().generations().drop(1, 0, 1);
        assertThat(reader.rest()).isEqualTo(expected);
        await().until(() -> pair.donor().holder().budget().usedBytes() == 0);
    }

    @Test
    @Tag("slow")
    void aFullHeapIsReportedToTheReceiver() {
        LiveChunk chunk = pair.donor()
                .holder()
                .generations()
                .find(1)
                .flatMap(held -> held.chunk(NARROW))
                .orElseThrow();
        ChunkSender sender = new ChunkSender(new SendingPace(Optional.empty()));
        NoRoomTaker receiver = new NoRoomTaker();
        EpochTimeline.Pin pin = pair.donorStore().epochs().pinHead();
        sender.send(new ChunkAtEpoch(chunk, pin.epoch()), pin, receiver);
        await().until(receiver.failure::isDone);
        assertThat(receiver.failure.join()).isInstanceOf(OutOfMemoryError.class);
    }

    /** A receiver without memory for rows. */
    private static final class NoRoomTaker extends ServerCallStreamObserver<CopyPart> {
        private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

        @Override
        public void onNext(CopyPart part) {
            if (part.getPartCase() == CopyPart.PartCase.DATA) {
                throw new OutOfMemoryError("as a full heap does");
            }
        }

        @Override
        public void onError(Throwable failed) {
            failure.complete(failed);
        }

        @Override
        public void setOnCloseHandler(Runnable handler) {}

        @Override
        public void onCompleted() {
            failure.completeExceptionally(new AssertionError("everything was sent"));
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            // This receiver never cancels.
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            // This receiver is always ready.
        }

        @Override
        public void setCompression(String compression) {
            // Nothing is compressed.
        }

        @Override
        public void setMessageCompression(boolean enable) {
            // Nothing is compressed.
        }

        @Override
        public void disableAutoInboundFlowControl() {
            // There is only one message.
        }

        @Override
        public void request(int count) {
            // There is only one message.
        }
    }

    @Test
    @Tag("slow")
    void invalidRequestsAreRefused() {
        pair.donor().holder().generations().requireLeader(6, 0);
        CopyRequest right = request(NARROW, 0).toBuilder().setTerm(6).build();
        assertRefused(FailureReason.STALE_TERM, right.toBuilder().setTerm(5).build());
        assertRefused(
                FailureReason.REQUEST_INVALID, right.toBuilder().setParty(1).build());
        assertRefused(
                FailureReason.REQUEST_INVALID, right.toBuilder().clearChunk().build());
        assertRefused(
                FailureReason.REQUEST_INVALID,
                right.toBuilder().setFromEpoch(-1).build());
        assertRefused(
                FailureReason.REQUEST_INVALID,
                right.toBuilder()
                        .setChunk(right.getChunk().toBuilder().setTable("../x"))
                        .build());
        assertRefused(
                FailureReason.CHUNK_NOT_HELD,
                right.toBuilder()
                        .setChunk(right.getChunk().toBuilder().setIndex(99))
                        .build());
        assertRefused(
                FailureReason.GENERATION_UNKNOWN,
                right.toBuilder().setGeneration(2).build());
        assertRefused(
                FailureReason.EPOCH_OUTSIDE_WINDOW,
                right.toBuilder()
                        .setFromEpoch(pair.leader().chain().head().number() + 1)
                        .build());
    }

    private void assertRefused(FailureReason reason, CopyRequest request) {
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> NodeControlServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(NodeClient.stating(NodeClient.CLUSTER))
                        .copy(request)
                        .next());
        assertThat(refused).as("no refusal with %s", reason).isNotNull();
        assertThat(FailureCodec.fromStatus("donor", refused).reason()).isEqualTo(reason);
    }

    private CopyRequest request(ChunkId id, long from) {
        return CopyRequest.newBuilder()
                .setTerm(pair.leader().term())
                .setParty(0)
                .setGeneration(1)
                .setFromEpoch(from)
                .setChunk(CopyReceiver.chunk(id))
                .build();
    }

    /** Receives parts one at a time, when the test requests them. */
    private final class Reader {
        /** The received parts; an empty value marks the end of the call, successful or not. */
        private final BlockingQueue<Optional<CopyPart>> parts = new LinkedBlockingQueue<>();

        private final AtomicReference<ClientCallStreamObserver<CopyRequest>> call = new AtomicReference<>();

        private final ChunkId id;

        Reader(ChunkId id, long from) {
            this(request(id, from));
        }

        Reader(CopyRequest request) {
            this.id = new ChunkId(
                    request.getChunk().getTable(),
                    request.getChunk().getWay(),
                    request.getChunk().getIndex());
            NodeControlServiceGrpc.newStub(channel)
                    .withInterceptors(NodeClient.stating(NodeClient.CLUSTER))
                    .copy(request, new ClientResponseObserver<CopyRequest, CopyPart>() {
                        @Override
                        public void beforeStart(ClientCallStreamObserver<CopyRequest> begun) {
                            call.set(begun);
                            begun.disableAutoRequestWithInitial(1);
                        }

                        @Override
                        public void onNext(CopyPart part) {
                            parts.add(Optional.of(part));
                        }

                        @Override
                        public void onError(Throwable failed) {
                            parts.add(Optional.empty());
                        }

                        @Override
                        public void onCompleted() {
                            parts.add(Optional.empty());
                        }
                    });
        }

        Epoch start() throws InterruptedException {
            CopyPart first = parts.take().orElseThrow();
            assertThat(first.hasStart()).isTrue();
            return DeltaCodec.read(first.getStart().getEpoch());
        }

        boolean isSent() throws InterruptedException {
            return parts.take().isPresent();
        }

        /** Reads all data up to the end, and checks its digest. */
        byte[] rest() throws InterruptedException {
            ByteArrayOutputStream data = new ByteArrayOutputStream();
            while (true) {
                call().request(1);
                CopyPart part = parts.take().orElseThrow();
                if (part.hasEnd()) {
                    assertThat(part.getEnd().getSha256().toByteArray())
                            .asHexString()
                            .isEqualToIgnoringCase(pair.snapshot()
                                    .digest(id, data.toByteArray())
                                    .hex());
                    call().request(1);
                    return data.toByteArray();
                }
                assertThat(part.getData().size()).isBetween(1, Limits.MAX_PIECE_BYTES);
                data.writeBytes(part.getData().toByteArray());
            }
        }

        private ClientCallStreamObserver<CopyRequest> call() {
            return Objects.requireNonNull(call.get());
        }

        void cancel() {
            call().cancel("test", null);
        }
    }
}

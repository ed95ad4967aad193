package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;
import org.slf4j.LoggerFactory;

/** Tests a server that lets 1 MiB wait for outside callers and accepts 20 of their calls. An answer has 100 KiB. */
final class OpenCallsTest {
    private static final long MAX_CALLS = 20;
    private static final long MAX_WAITING_BYTES = 1 << 20;
    private static final int ANSWER_BYTES = 100 << 10;
    /** Name of a file for which the server never answers. */
    private static final String SILENCE = "silence";

    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong clock = new AtomicLong();
    private final OpenCalls calls = new OpenCalls(MAX_CALLS, MAX_WAITING_BYTES, clock::get);
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(new Files(), new View()),
                        List.of(),
                        executor,
                        GrpcServers.Access.toOwnPort(calls))
                .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        // A server that outlives its executor logs into the next test.
        server.shutdownNow().awaitTermination();
        executor.shutdownNow();
    }

    @Test
    @Tag("slow")
    void aClientThatReadsNoAnswersLosesCallsAndOthersAreServed() {
        long before = RefusalCounters.total(Refusal.BYTES);
        ManagedChannel greedy = channel();
        for (int i = 0; i < 10; i++) {
            var _ = call(greedy, request(""), 0);
        }
        await().until(() -> calls.bytes().taken() >= 10 * ANSWER_BYTES);
        assertThat(RefusalCounters.total(Refusal.BYTES)).isEqualTo(before);

        assertThat(call(channel(), request(""), 2).join().getCode()).isEqualTo(Status.Code.OK);
        await().until(() -> RefusalCounters.total(Refusal.BYTES) == before + 1);
        greedy.shutdownNow();
        await().until(() -> calls.bytes().taken() == 0 && calls.calls().taken() == 0);
    }

    @Test
    void answersThatAreNotReadForAMinuteAreDropped() {
        var _ = call(channel(), request(""), 0);
        CompletableFuture<Status> idle = call(channel(), request(SILENCE), 2);
        await().until(() ->
                calls.bytes().taken() >= ANSWER_BYTES && calls.calls().taken() == 2);

        clock.addAndGet(Limits.LONGEST_STALL.plus(Duration.ofSeconds(1)).toNanos());
        calls.endStalled();

        await().until(() -> calls.bytes().taken() == 0 && calls.calls().taken() == 1);
        assertThat(idle).as("a call that waits for its answer").isNotDone();
    }

    @Test
    void aConnectionWithAllCallsLosesOneToANewcomer() {
        ManagedChannel greedy = channel();
        List<CompletableFuture<Status>> open = new ArrayList<>();
        for (int i = 0; i < MAX_CALLS; i++) {
            open.add(call(greedy, request(SILENCE), 2));
        }
        await().until(() -> calls.calls().taken() == MAX_CALLS);
        assertThat(call(greedy, request(SILENCE), 2).join().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        assertThat(call(channel(), request(""), 2).join().getCode()).isEqualTo(Status.Code.OK);
        await().until(() -> open.stream().filter(CompletableFuture::isDone).count() == 1);
    }

    @Test
    void aClientAtItsCallLimitStillGetsShortAnswers() {
        ManagedChannel watcher = channel();
        List<CompletableFuture<Status>> open = new ArrayList<>();
        for (int i = 0; i <= MAX_CALLS; i++) {
            open.add(call(watcher, request(SILENCE), 2));
        }
        await().until(() -> open.stream().anyMatch(CompletableFuture::isDone));

        ClusterView view = ClusterViewServiceGrpc.newBlockingStub(watcher).get(GetViewRequest.getDefaultInstance());

        assertThat(view).isEqualTo(ClusterView.getDefaultInstance());
    }

    @Test
    void callsThatAreResetAtOnceLeaveNothing() {
        ManagedChannel hasty = channel();
        for (int i = 0; i < 150; i++) {
            ClientCall<FetchRequest, FilePiece> call =
                    hasty.newCall(SnapshotServiceGrpc.getFetchMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.cancel("at once", null);
        }
        assertThat(call(channel(), request(""), 2).join().getCode()).isEqualTo(Status.Code.OK);

        await().until(() -> calls.calls().taken() == 0 && calls.bytes().taken() == 0);
    }

    @Test
    void messagesThatAreUnsoundOrTooLongAreRefusedWithoutALogLine() {
        ListAppender<ILoggingEvent> slf4j = new ListAppender<>();
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Recorder jdk = new Recorder();
        java.util.logging.Logger jdkRoot = LogManager.getLogManager().getLogger("");
        slf4j.start();
        root.addAppender(slf4j);
        jdkRoot.addHandler(jdk);
        try {
            assertThat(refusal(new byte[] {-1, -1, -1})).isEqualTo(FailureReason.REQUEST_INVALID);
            assertThat(refusal(request("x".repeat(Limits.MAX_SHORT_REQUEST_BYTES))))
                    .isEqualTo(FailureReason.REQUEST_TOO_LARGE);
            assertThat(refusal(new byte[Limits.MAX_REQUEST_BYTES + 1])).isEqualTo(FailureReason.REQUEST_TOO_LARGE);
            assertThat(refusal(new byte[20 * Limits.MAX_REQUEST_BYTES])).isEqualTo(FailureReason.REQUEST_TOO_LARGE);
        } finally {
            root.detachAppender(slf4j);
            jdkRoot.removeHandler(jdk);
        }
        assertThat(slf4j.list).isEmpty();
        assertThat(jdk.messages).isEmpty();
    }

    private FailureReason refusal(byte[] message) {
        Status status = call(channel(), message, 2).join();
        assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        return FailureCodec.fromStatus("server", status.asRuntimeException(lastTrailers))
                .reason();
    }

    private volatile Metadata lastTrailers = new Metadata();

    private static byte[] request(String file) {
        return FetchRequest.newBuilder().setFile(file).build().toByteArray();
    }

    /** Returns a new connection whose flow-control window is smaller than an answer. */
    private ManagedChannel channel() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .executor(executor)
                .flowControlWindow(16 << 10)
                .build();
        channels.add(channel);
        return channel;
    }

    /** Sends a message and reads {@code answers} answers; returns the status with which the call ends. */
    private CompletableFuture<Status> call(ManagedChannel channel, byte[] message, int answers) {
        MethodDescriptor<byte[], byte[]> raw = SnapshotServiceGrpc.getFetchMethod().toBuilder(new Raw(), new Raw())
                .build();
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = channel.newCall(raw, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        lastTrailers = trailers;
                        end.complete(status);
                    }
                },
                new Metadata());
        if (answers > 0) {
            call.request(answers);
        }
        call.sendMessage(message);
        call.halfClose();
        return end;
    }

    private static final class Files extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> reader) {
            if (!request.getFile().equals(SILENCE)) {
                reader.onNext(FilePiece.newBuilder()
                        .setData(ByteString.copyFrom(new byte[ANSWER_BYTES]))
                        .build());
                reader.onCompleted();
            }
        }
    }

    private static final class View extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> reader) {
            reader.onNext(ClusterView.getDefaultInstance());
            reader.onCompleted();
        }
    }

    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Records the messages that are logged through java.util.logging. */
    private static final class Recorder extends Handler {
        private final List<String> messages = new CopyOnWriteArrayList<>();

        @Override
        public void publish(LogRecord logged) {
            messages.add(logged.getLoggerName() + ": " + logged.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}

package org.morphogen.server.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ServerInterceptors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.SharedReply;
import org.morphogen.protocol.v1.SharedRequest;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.FailureReplies;
import org.morphogen.server.grpc.OpenCalls;
import org.morphogen.transport.Limits;

/** Plays a shared connection on one thread and a virtual clock. The client reads only when the test says. */
final class SharedCallsTest {
    private static final String FETCH = SnapshotServiceGrpc.getFetchMethod().getFullMethodName();

    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }
    };
    private final OpenCalls counts = new OpenCalls(100, 1 << 20, () -> 0);
    private final Wire wire = new Wire();
    private final SharedCalls shared = start();
    private int cancelled;

    private SharedCalls start() {
        channel.freezeTime();
        var service = ServerInterceptors.interceptForward(
                counts.bounded(new Zeros()), new FailureReplies(), Caller.identifying());
        WebCalls calls = new WebCalls(
                0, Map.of(FETCH, Objects.requireNonNull(service.getMethod(FETCH))), counts, channel.eventLoop());
        return SharedCalls.start(channel, wire, calls, Optional.empty());
    }

    @Test
    void aShortAnswerAndAPingOvertakeALongAnswer() throws IOException {
        fetch(1, 100_000);
        fetch(2, 0);
        send(SharedRequest.newBuilder());
        send(SharedRequest.newBuilder());
        assertThat(counts.calls().taken()).isEqualTo(2);

        List<SharedReply> replies = readAll();

        assertThat(replies).map(reply -> (int) reply.getCallId()).containsExactly(1, 0, 1, 2, 1, 2, 1, 1, 1, 1, 1);
        assertThat(replies).filteredOn(SharedReply::getEndsMessage).hasSize(2);
        assertThat(replies).noneMatch(SharedReply::hasFailure);
        assertNothingIsHeld();
    }

    @Test
    void callsThatAreCancelledEvictedOrUnknownLeaveTheOthers() throws IOException {
        fetch(1, 600_000);
        send(SharedRequest.newBuilder().setCallId(1).setCancel(true));
        fetch(2, 600_000);
        fetch(3, 600_000);
        send(SharedRequest.newBuilder().setCallId(4).setMethod("none"));

        assertThat(readAll())
                .filteredOn(SharedReply::getEndsCall)
                .map(reply -> reply.getFailure().getReason())
                .containsExactlyInAnyOrder("", "BUSY", "REQUEST_INVALID");
        assertThat(cancelled).isEqualTo(2);
        assertThat(wire.end).isEmpty();
        assertNothingIsHeld();
    }

    @Test
    void tooManyCallsEndTheConnection() {
        IntStream.rangeClosed(1, Limits.MAX_CALLS_PER_CONNECTION).forEach(id -> fetch(id, 1));
        assertThat(wire.end).isEmpty();

        fetch(99, 1);

        assertThat(wire.end).isEqualTo("REQUEST_INVALID");
        assertNothingIsHeld();
    }

    @Test
    void tooManyCancellationsEndTheConnection() {
        for (int id = 1; id <= Limits.MAX_RESETS + 1; id++) {
            assertThat(wire.end).isEmpty();
            fetch(id, 1);
            send(SharedRequest.newBuilder().setCallId(id).setCancel(true));
        }
        assertThat(wire.end).isEqualTo("BUSY");
    }

    @Test
    void anIdIsUsedOnce() {
        fetch(1, 1);
        fetch(1, 1);
        assertThat(wire.end).isEqualTo("REQUEST_INVALID");
    }

    @Test
    void aClientThatDoesNotReadIsDropped() {
        fetch(1, 1);
        pass(Limits.LONGEST_STALL.plus(Limits.RESET_WINDOW));
        assertThat(wire.end).isEqualTo("aborted");
    }

    @Test
    void pingsDoNotKeepAConnectionWithoutCalls() throws IOException {
        pass(Limits.IDLE.minusSeconds(1));
        send(SharedRequest.newBuilder());
        assertThat(readAll()).hasSize(1);
        pass(Duration.ofSeconds(1));
        assertThat(wire.end).isEqualTo("closed");
    }

    @Test
    void aServerThatStopsFinishesRunningCalls() throws IOException {
        fetch(1, 1);
        shared.onShutdown();
        fetch(2, 1);
        assertThat(wire.end).isEmpty();

        assertThat(readAll()).map(reply -> reply.getFailure().getReason()).containsExactly("", "", "UNAVAILABLE");
        assertThat(wire.end).isEqualTo("closed");
    }

    private void assertNothingIsHeld() {
        assertThat(counts.calls().taken()).isZero();
        assertThat(counts.bytes().taken()).isZero();
    }

    private void fetch(int id, int bytes) {
        ByteString request = FetchRequest.newBuilder().setOffset(bytes).build().toByteString();
        send(SharedRequest.newBuilder().setCallId(id).setMethod(FETCH).setRequest(request));
    }

    private void send(SharedRequest.Builder request) {
        shared.onMessage(request.build().toByteString());
        channel.runPendingTasks();
    }

    private void pass(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
    }

    private List<SharedReply> readAll() throws IOException {
        List<SharedReply> replies = new ArrayList<>();
        while (!wire.unread.isEmpty()) {
            Map.Entry<byte[], ChannelPromise> next = wire.unread.remove();
            replies.add(SharedReply.parseFrom(next.getKey()));
            next.getValue().trySuccess();
            channel.runPendingTasks();
        }
        return replies;
    }

    private final class Wire implements CallTransport {
        final Queue<Map.Entry<byte[], ChannelPromise>> unread = new ArrayDeque<>();
        String end = "";

        @Override
        public void request(int messages) {}

        @Override
        public ChannelFuture send(byte[] message) {
            ChannelPromise sent = channel.newPromise();
            unread.add(Map.entry(message, sent));
            return sent;
        }

        @Override
        public ChannelFuture end(Optional<Failure> failure) {
            end = failure.map(Failure::getReason).orElse("closed");
            return channel.newSucceededFuture();
        }

        @Override
        public void abort() {
            end = "aborted";
        }
    }

    /** Answers with as many bytes as the offset says. */
    private final class Zeros extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> caller) {
            ((ServerCallStreamObserver<FilePiece>) caller).setOnCancelHandler(() -> cancelled++);
            caller.onNext(FilePiece.newBuilder()
                    .setData(ByteString.copyFrom(new byte[(int) request.getOffset()]))
                    .build());
            caller.onCompleted();
        }
    }
}

package org.morphogen.node.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;

/** A link to a fake node that answers only while the test lets it. */
@Tag("slow")
class HolderLinkTest {
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger completedCalls = new AtomicInteger();
    private volatile boolean hangs;
    private Server server;
    private HolderLink link;

    private final class FakeNode extends ForwardServiceGrpc.ForwardServiceImplBase {
        @Override
        public StreamObserver<ForwardedRequest> forward(StreamObserver<ForwardedAnswer> answers) {
            calls.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(ForwardedRequest request) {
                    if (!hangs) {
                        answers.onNext(ForwardedAnswer.newBuilder()
                                .setId(request.getId())
                                .setRows(AnswerRows.getDefaultInstance())
                                .build());
                    }
                }

                @Override
                public void onError(Throwable failed) {}

                @Override
                public void onCompleted() {
                    completedCalls.incrementAndGet();
                    answers.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), TlsSettings.NONE, List.of(), List.of(new FakeNode()), executor)
                .start();
        ManagedChannel channel =
                GrpcChannels.channel(new Endpoint("127.0.0.1", server.getPort()), TlsSettings.NONE, executor);
        link = new HolderLink("b", channel, ForwardServiceGrpc.newStub(channel), new ForwardCounts());
        assertThat(ask().join().hasRows()).isTrue();
    }

    @AfterEach
    void stop() {
        link.close();
        server.shutdownNow();
        executor.shutdown();
    }

    private CompletableFuture<ForwardedAnswer> ask() {
        return link.ask(Peer.LOCAL, ForwardedRequest.getDefaultInstance());
    }

    private void tick(int times) {
        IntStream.range(0, times).forEach(_ -> link.tick());
    }

    @Test
    void aHungNodeIsSilentThenLostAndComesBack() {
        hangs = true;
        CompletableFuture<ForwardedAnswer> waiting = ask();
        tick(HolderLink.TICKS_UNTIL_SILENT);
        assertThat(link.isSilent()).isFalse();
        tick(1);
        assertThat(link.isSilent()).isTrue();
        assertThat(waiting).isNotDone();

        tick(HolderLink.TICKS_UNTIL_LOST - HolderLink.TICKS_UNTIL_SILENT);
        assertThat(waiting.join().getFailure().getReason()).isEqualTo("UNAVAILABLE");
        assertThat(link.state()).isEqualTo(HolderLink.State.UNREACHED);

        hangs = false;
        assertThat(ask().join().hasRows()).isTrue();
        assertThat(link.state()).isEqualTo(HolderLink.State.REACHED);
    }

    @Test
    void aRequestThatWouldEndTheCallIsNotSent() {
        ForwardedRequest longest = ForwardedRequest.newBuilder()
                .setQuery(QueryRequest.newBuilder()
                        .setRound(ByteString.copyFrom(new byte[Limits.MAX_REQUEST_BYTES - 10])))
                .build();
        assertThat(link.ask(Peer.LOCAL, longest).join().getFailure().getReason())
                .isEqualTo("REQUEST_TOO_LARGE");
        assertThat(ask().join().hasRows()).isTrue();
    }

    @Test
    void aCallIsReplacedWithoutLosingARequest() {
        for (int i = 0; i < HolderLink.TICKS_OF_A_CALL; i++) {
            CompletableFuture<ForwardedAnswer> answer = ask();
            link.tick();
            assertThat(answer.join().hasRows()).isTrue();
        }
        await().until(() -> calls.get() == 2 && completedCalls.get() == 1);
    }
}

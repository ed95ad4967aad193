package org.morphogen.party.ingress;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.party.ingress.IngressSettings.Upstream;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.listener.Listeners;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TlsSettings;

/** The real ports of a coordinator or a node, set up for an ingress, with services that show what arrives. */
final class FakeProcess implements AutoCloseable {
    static final Endpoint ANY_PORT = new Endpoint("127.0.0.1", 0);
    static final int PIECE_BYTES = 64 << 10;
    static final int PIECES = 512;

    /** The query streams that have begun. They read nothing until a test requests it. */
    final BlockingQueue<ServerCallStreamObserver<QueryAnswer>> streams = new LinkedBlockingQueue<>();

    final CountDownLatch cancelled = new CountDownLatch(1);
    final AtomicInteger piecesSent = new AtomicInteger();
    final Listeners listeners;

    private record Settings(
            int party,
            Endpoint listen,
            TlsSettings tls,
            Optional<ClientListenerSettings> clients,
            Optional<WebSocketSettings> web)
            implements ListenerSettings {}

    private FakeProcess(boolean isNode, Upstream at, List<BindableService> internal) {
        List<String> proxies = List.of("127.0.0.1");
        ClientListenerSettings clients = new ClientListenerSettings(
                at.clients(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                proxies,
                Optional.empty(),
                Optional.empty());
        WebSocketSettings web = new WebSocketSettings(at.web(), Optional.empty(), List.of(), proxies);
        List<BindableService> services = isNode ? List.of(new Queries()) : List.of(new Views(), new Snapshots());
        listeners = Listeners.open(
                new Settings(1, ANY_PORT, TlsSettings.NONE, Optional.of(clients), Optional.of(web)),
                services.stream()
                        .map(service -> PartyHeader.withParty(1, service))
                        .toList(),
                _ -> internal,
                Thread::startVirtualThread);
    }

    static FakeProcess coordinator(List<BindableService> internal) {
        return new FakeProcess(false, new Upstream(ANY_PORT, ANY_PORT), internal);
    }

    static FakeProcess node(Upstream at, List<BindableService> internal) {
        return new FakeProcess(true, at, internal);
    }

    Upstream ports() {
        Listeners.PublicEndpoints open = listeners.publicEndpoints();
        return new Upstream(open.clients().orElseThrow(), open.web().orElseThrow());
    }

    static FilePiece piece(int number) {
        byte[] data = new byte[PIECE_BYTES];
        new SplittableRandom(number).nextBytes(data);
        return FilePiece.newBuilder().setData(ByteString.copyFrom(data)).build();
    }

    @Override
    public void close() {
        listeners.close(Duration.ZERO);
    }

    private static final class Views extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> answer) {
            answer.onNext(ClusterView.newBuilder().setParty(1).build());
            answer.onCompleted();
        }
    }

    private final class Snapshots extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        /** Sends a file as fast as it is taken. */
        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> answer) {
            ServerCallStreamObserver<FilePiece> call = (ServerCallStreamObserver<FilePiece>) answer;
            call.setOnCancelHandler(cancelled::countDown);
            call.setOnReadyHandler(() -> {
                while (call.isReady() && piecesSent.get() < PIECES) {
                    call.onNext(piece(piecesSent.get()));
                    if (piecesSent.incrementAndGet() == PIECES) {
                        call.onCompleted();
                    }
                }
            });
        }
    }

    private final class Queries extends QueryServiceGrpc.QueryServiceImplBase {
        /** Answers with the caller's address and roles. */
        @Override
        public void overflow(OverflowRequest request, StreamObserver<OverflowResponse> answer) {
            String caller = Peer.current().remote() + " " + Caller.current().roles();
            answer.onNext(OverflowResponse.newBuilder()
                    .setEntries(ByteString.copyFromUtf8(caller))
                    .build());
            answer.onCompleted();
        }

        @Override
        public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> answers) {
            ServerCallStreamObserver<QueryAnswer> call = (ServerCallStreamObserver<QueryAnswer>) answers;
            call.disableAutoRequest();
            call.setOnCancelHandler(cancelled::countDown);
            streams.add(call);
            return new StreamObserver<>() {
                @Override
                public void onNext(QueryRequest query) {
                    call.onNext(QueryAnswer.newBuilder()
                            .setQueryId(query.getQueryId())
                            .build());
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {
                    call.onCompleted();
                }
            };
        }
    }
}

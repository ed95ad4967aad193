package org.morphogen.server.grpc;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A server with a public service, which returns the kind of caller, and a party-only service, which echoes. */
public final class EchoServer implements AutoCloseable {
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final Server server;
    private volatile Supplier<ClusterView> reply = () -> ClusterView.newBuilder()
            .setParty(Caller.current().isMember() ? 1 : 0)
            .build();

    public EchoServer(TlsSettings tls) throws IOException {
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), tls, List.of(new Open()), List.of(new PartyOnly()), executor)
                .start();
    }

    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    /** Sets what the public service answers or throws. */
    void reply(Supplier<ClusterView> next) {
        reply = next;
    }

    /**
     * Calls the public service with a client's TLS settings; fails with the exceptions that the project's clients see.
     */
    public ClusterView callOpen(TlsSettings client) {
        return call(
                client,
                channel -> ClusterViewServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(60, TimeUnit.SECONDS)
                        .get(GetViewRequest.getDefaultInstance()));
    }

    /** Returns whether the server takes such a client for a member of its party. */
    public boolean isMember(TlsSettings client) {
        return callOpen(client).getParty() == 1;
    }

    /** Calls the party-only service, which echoes the bytes. */
    public byte[] callPartyOnly(TlsSettings client, byte[] data) {
        return call(
                client,
                channel -> NodeControlServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(60, TimeUnit.SECONDS)
                        .readRows(ReadRowsRequest.newBuilder()
                                .setEpochMark(ByteString.copyFrom(data))
                                .build())
                        .getWays(0)
                        .getRows()
                        .toByteArray());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private interface Exchange<T> {
        T over(ManagedChannel channel);
    }

    private <T> T call(TlsSettings client, Exchange<T> exchange) {
        ManagedChannel channel = GrpcChannels.channel(endpoint(), client, executor);
        try {
            return exchange.over(channel);
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("the echo server", e);
        } finally {
            channel.shutdownNow();
        }
    }

    private final class Open extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> answer) {
            try {
                answer.onNext(reply.get());
                answer.onCompleted();
            } catch (MorphogenException e) {
                answer.onError(FailureCodec.toStatus(e));
            }
        }
    }

    private static final class PartyOnly extends NodeControlServiceGrpc.NodeControlServiceImplBase {
        @Override
        public void readRows(ReadRowsRequest request, StreamObserver<ReadRowsResponse> answer) {
            answer.onNext(ReadRowsResponse.newBuilder()
                    .addWays(WayRows.newBuilder().setRows(request.getEpochMark()))
                    .build());
            answer.onCompleted();
        }
    }
}

package org.morphogen.transport;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureCodec;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;

/** A server that, like a proxy may, finishes a handshake only with clients whose certificate is of its own authority. */
final class StrictServer implements AutoCloseable {
    private final Server server;

    StrictServer(Authority authority, TlsSettings own) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(GrpcSslContexts.forServer(
                                own.certificate().orElseThrow().toFile(),
                                own.privateKey().orElseThrow().toFile())
                        .trustManager(authority.certificateFile().toFile())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build())
                .build()
                .start();
    }

    /** Makes any call; fails with the exceptions that the project's clients see. */
    void call(TlsSettings client) {
        ManagedChannel channel =
                GrpcChannels.channel(new Endpoint("127.0.0.1", server.getPort()), client, Runnable::run);
        try {
            ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .get(GetViewRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("the strict server", e);
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}

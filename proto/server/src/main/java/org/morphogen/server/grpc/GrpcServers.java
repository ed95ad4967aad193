package org.morphogen.server.grpc;

import io.grpc.BindableService;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Role;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.FrameLogSilencer;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Identity;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.SslContexts;
import org.morphogen.transport.TlsContexts;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TokenFile;

/**
 * Opens all gRPC servers, so that TLS and the {@link Limits} apply everywhere. Plain text is allowed only on loopback: for
 * any other endpoint without TLS settings, the methods fail with SETTINGS_INVALID.
 */
public final class GrpcServers {
    private static final int MAX_CERTIFICATE_BYTES = 16 << 10;
    /** For what calls still do once they have been ended. */
    private static final int LAST_SECONDS = 5;

    static {
        FrameLogSilencer.silence();
    }

    private GrpcServers() {}

    /**
     * Returns a gRPC server that is not started yet.
     *
     * @param open public services, for any caller
     * @param partyOnly services for those whom the protocol names as callers of each method
     * @param executor runs the services' code
     */
    public static Server server(
            Endpoint listen,
            TlsSettings tls,
            List<? extends BindableService> open,
            List<? extends BindableService> partyOnly,
            Executor executor) {
        return server(listen, tls, open, partyOnly, executor, Access.toOwnPort(OpenCalls.OF_PROCESS));
    }

    /** Returns a server for clients alone. */
    static Server clientServer(
            ClientListenerSettings port,
            List<ServerInterceptor> admission,
            List<? extends BindableService> open,
            Executor executor) {
        ConnectionLimit connections = ConnectionLimit.ofPublicPort(new TrustedProxies(port.proxies()));
        // Behind a proxy that speaks TLS, plain text comes from everywhere.
        Access access = new Access(connections, OpenCalls.OF_PROCESS, admission, Caller.STRANGER);
        return server(port.listen(), port.tls(), open, List.of(), executor, access);
    }

    /**
     * Who gets into a server.
     *
     * @param admission sees each call, in this order
     * @param plainText who calls if the server speaks plain text
     */
    record Access(ConnectionLimit connections, OpenCalls calls, List<ServerInterceptor> admission, Caller plainText) {
        static Access toOwnPort(OpenCalls calls) {
            return new Access(ConnectionLimit.ofOwnPort(), calls, List.of(), Caller.LOCAL);
        }
    }

    static Server server(
            Endpoint listen,
            TlsSettings tls,
            List<? extends BindableService> open,
            List<? extends BindableService> partyOnly,
            Executor executor,
            Access access) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port()));
        // gRPC runs the interceptor that was added last first: admission needs to know who calls.
        access.admission().reversed().forEach(builder::intercept);
        builder.executor(executor)
                // OpenCall enforces the limit, because gRPC would reset the call without a reason, and log a stack
                // trace.
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .maxInboundMetadataSize(Limits.MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(Limits.MAX_CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(Limits.MAX_RESETS, (int) Limits.RESET_WINDOW.toSeconds())
                .flowControlWindow(Limits.WINDOW_BYTES)
                .handshakeTimeout(Limits.HANDSHAKE.toSeconds(), TimeUnit.SECONDS)
                .maxConnectionIdle(Limits.IDLE.toSeconds(), TimeUnit.SECONDS)
                // Accept no compressed messages: their length reveals something of their content, and a short one can
                // expand to a long one.
                .decompressorRegistry(DecompressorRegistry.emptyInstance())
                .permitKeepAliveTime(Limits.KEEPALIVE_AFTER.toSeconds() / 2, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(Limits.KEEPALIVE_AFTER.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(Limits.KEEPALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .addTransportFilter(Connection.filter(
                        new ClientCertificateRoles(tls.members()),
                        access.plainText(),
                        tls.tokenFile().map(TokenFile::ofPlainText)))
                .addStreamTracerFactory(access.calls())
                .intercept(Caller.identifying())
                .intercept(new FailureReplies());
        access.connections().limitConnectionsOf(builder);
        if (tls.isEmpty()) {
            TlsContexts.requireLoopback(listen);
        } else {
            if (!partyOnly.isEmpty()) {
                requireMembers(tls);
            }
            builder.sslContext(serverContext(listen, tls));
        }
        open.forEach(service -> builder.addService(access.calls().bounded(service)));
        partyOnly.forEach(service -> builder.addService(RoleCheck.guarded(service.bindService())));
        return builder.build();
    }

    /**
     * Fails like {@link #server} if a process with these settings could not start, or if others would not take its certificate for
     * one of this role; opens nothing.
     */
    public static void check(Role own, Endpoint listen, TlsSettings tls, Optional<ClientListenerSettings> clients) {
        PemFiles.requireReadable("tls.", tls);
        checkServer(listen, tls);
        requireMembers(tls);
        tls.certificate().ifPresent(certificate -> requireRole(own, certificate, tls));
        GrpcChannels.checkClient(tls);
        clients.ifPresent(port -> {
            PemFiles.requireReadable("clients.", port.tls());
            checkServer(port.listen(), port.tls());
            port.tokens().ifPresent(Tokens::new);
        });
    }

    private static void checkServer(Endpoint listen, TlsSettings tls) {
        if (tls.isEmpty()) {
            TlsContexts.requireLoopback(listen);
        } else {
            serverContext(listen, tls);
        }
    }

    /** Checks a process's certificate as others of the party will, who have the same authority. */
    private static void requireRole(Role role, Path certificate, TlsSettings tls) {
        Caller self = ClientCertificateRoles.caller(
                PemFiles.certificates("tls.certificate", certificate),
                new ClientCertificateRoles(tls.members()).current());
        if (!self.isOneOf(role)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "tls.certificate: " + certificate + ", issued to " + self.name() + ", "
                            + (self.problem().isEmpty()
                                    ? "does not have the role " + role.name().toLowerCase(Locale.ROOT)
                                    : self.problem())
                            + ".");
        }
    }

    /** Accepts no more calls, gives those that run this time to end, and then ends them. */
    public static void stop(Server server, Duration grace) {
        server.shutdown();
        try {
            if (!server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow().awaitTermination(LAST_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private static void requireMembers(TlsSettings tls) {
        if (!tls.isEmpty() && tls.members().isEmpty()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "tls.members: is missing, so nobody could control this process. Set it to the CA that issues"
                            + " the party's own certificates.");
        }
    }

    /**
     * Takes any certificate of a client: the handshake proves that the client has its key, and {@link ClientCertificateRoles} decides what it
     * is worth. So a stranger with a certificate can still call what is open, and learns why the rest is refused.
     */
    private static SslContext serverContext(Endpoint listen, TlsSettings tls) {
        Identity identity = TlsContexts.identity(tls, () -> {})
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because(
                        "tls.certificate and tls.privateKey are needed to listen on " + listen + " with TLS."));
        SslContextBuilder builder = SslContextBuilder.forServer(identity);
        if (tls.members().isPresent()) {
            builder.trustManager(AnyCertificate.INSTANCE)
                    .clientAuth(ClientAuth.OPTIONAL)
                    // Strangers' certificates take memory for as long as they are connected.
                    .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MAX_CERTIFICATE_BYTES);
        }
        return SslContexts.withoutSessions(GrpcSslContexts.configure(builder));
    }
}

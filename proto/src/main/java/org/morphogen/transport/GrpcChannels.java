package org.morphogen.transport;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;

/**
 * Opens all gRPC channels, so that TLS and the {@link Limits} apply everywhere. Plain text is allowed only
 * on loopback and to onion services: for any other endpoint without TLS settings, the methods fail with SETTINGS_INVALID.
 */
public final class GrpcChannels {
    /**
     * The flow-control window of a client's connection. Its updates queue behind the keys that the client uploads, so with
     * a small window the answers to one wave would wait for the upload of the next.
     */
    private static final int CLIENT_WINDOW_BYTES = 8 << 20;

    /** One for each kind of settings that the process has: its own, and one for each other party. */
    private static final Map<TlsSettings, Calling> CLIENTS = new ConcurrentHashMap<>();

    static {
        FrameLogSilencer.silence();
    }

    private GrpcChannels() {}

    /**
     * How this process calls others with some settings.
     *
     * @param channels all that are open; those that nobody uses any more drop out
     */
    private record Calling(SslContext context, Queue<WeakReference<ManagedChannel>> channels) {
        ManagedChannel add(ManagedChannel channel) {
            channels.removeIf(one -> one.get() == null);
            channels.add(new WeakReference<>(channel));
            return channel;
        }

        /** Lets the next call on each channel make a new connection, with the new certificate. Calls that run go on. */
        static void reconnect(Queue<WeakReference<ManagedChannel>> channels) {
            for (WeakReference<ManagedChannel> one : channels) {
                ManagedChannel channel = one.get();
                if (channel != null) {
                    channel.enterIdle();
                }
            }
        }
    }

    /** Returns a gRPC channel from a client, which has no certificate, to a party. */
    public static ManagedChannel channel(Endpoint to, TrustSettings trust, Executor executor) {
        return channel(to, new PartyDialer(trust, Route.DIRECT), executor);
    }

    static ManagedChannel channel(Endpoint to, PartyDialer dialer, Executor executor) {
        List<ClientInterceptor> interceptors = new ArrayList<>(List.of(dialer.bytes()));
        dialer.trust().token().map(BearerToken::sending).ifPresent(interceptors::add);
        return channel(to, dialer.trust().asTls(), dialer.route(), executor, interceptors, CLIENT_WINDOW_BYTES);
    }

    /** Returns a gRPC channel to one endpoint. It connects when first used, and again when the connection is lost. */
    public static ManagedChannel channel(Endpoint to, TlsSettings tls, Executor executor) {
        return channel(to, tls, Route.DIRECT, executor, List.of(), NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
    }

    private static ManagedChannel channel(
            Endpoint to,
            TlsSettings tls,
            Route route,
            Executor executor,
            List<ClientInterceptor> interceptors,
            int windowBytes) {
        route.requireReaches(to);
        NettyChannelBuilder builder = address(to, route)
                .executor(executor)
                .intercept(interceptors)
                .initialFlowControlWindow(windowBytes)
                .maxInboundMessageSize(Limits.MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(Limits.MAX_METADATA_BYTES)
                .keepAliveTime(Limits.KEEPALIVE_AFTER.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(route.stretched(Limits.KEEPALIVE_TIMEOUT).toSeconds(), TimeUnit.SECONDS)
                .disableRetry();
        if (tls.isEmpty()) {
            route.requirePrivate(to);
            return builder.usePlaintext().build();
        }
        Calling calling = calling(tls);
        return calling.add(builder.sslContext(calling.context())
                .intercept(new ExplainedHandshakes(tls))
                .build());
    }

    /** Fails like {@link #channel} if a client could not use these settings; opens nothing. */
    public static void checkClient(TrustSettings trust) {
        checkClient(trust.asTls());
    }

    /** Fails like {@link #channel} if these settings could not be used to call others; opens nothing. */
    public static void checkClient(TlsSettings tls) {
        PemFiles.requireReadable("tls.", tls);
        if (!tls.isEmpty()) {
            calling(tls);
        }
    }

    private static NettyChannelBuilder address(Endpoint to, Route route) {
        try {
            return route.proxy()
                    .map(proxy -> SocksChannels.builder(to, proxy, route.credential()))
                    .orElseGet(() -> NettyChannelBuilder.forAddress(to.host(), to.port()));
        } catch (IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because(to + " cannot be connected to: it is not a host name or address.")
                    .with("endpoint", to.toString())
                    .causedBy(e);
        }
    }

    /** Returns what all connections with these settings share, so that a changed file is read once. */
    private static Calling calling(TlsSettings tls) {
        return CLIENTS.computeIfAbsent(tls, settings -> {
            Queue<WeakReference<ManagedChannel>> channels = new ConcurrentLinkedQueue<>();
            return new Calling(
                    TlsContexts.context(() -> {
                        SslContextBuilder builder = GrpcSslContexts.forClient()
                                .trustManager(new TrustedCas("tls.trusted", settings.trusted()));
                        TlsContexts.identity(settings, () -> Calling.reconnect(channels))
                                .ifPresent(builder::keyManager);
                        return TlsContexts.withoutSessions(builder.build());
                    }),
                    channels);
        });
    }
}

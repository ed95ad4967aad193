package org.morphogen.server.web;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.grpc.ConnectionLimit;
import org.morphogen.server.grpc.FailureReplies;
import org.morphogen.server.grpc.OpenCalls;
import org.morphogen.server.grpc.TrustedProxies;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.FrameLogSilencer;
import org.morphogen.transport.Identity;
import org.morphogen.transport.Limits;
import org.morphogen.transport.SslContexts;
import org.morphogen.transport.TlsContexts;

/**
 * A server for web pages, which cannot speak gRPC. WebSockets carry calls to the services that every client may call, with
 * the same limits and failures. Whoever calls is a stranger, even from this machine: a page that an operator opens there gets
 * nothing that others do not get. Thread-safe.
 */
public final class WebSocketServer {
    private static final Set<String> SERVICES = Set.of(
            QueryServiceGrpc.SERVICE_NAME, ClusterViewServiceGrpc.SERVICE_NAME, SnapshotServiceGrpc.SERVICE_NAME);
    private static final int MAX_LINE_BYTES = 1 << 10;
    /** The most that is read from a connection beyond the message that its call takes. */
    private static final int READ_BYTES = 8 << 10;

    static {
        FrameLogSilencer.silence();
    }

    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Channel listening;
    private final Endpoint endpoint;

    private WebSocketServer(WebSocketSettings settings, Optional<SslContext> tls, WebCalls calls) {
        ServerBootstrap server = new ServerBootstrap()
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        open.add(connection);
                        tls.ifPresent(context -> connection.pipeline().addLast(context.newHandler(connection.alloc())));
                        connection
                                .pipeline()
                                .addLast(
                                        new HttpServerCodec(MAX_LINE_BYTES, Limits.MAX_METADATA_BYTES, READ_BYTES),
                                        new HttpObjectAggregator(0),
                                        new WebHandshake(settings.origins(), calls));
                    }
                });
        ConnectionLimit.ofPublicPort(new TrustedProxies(settings.proxies())).limitConnectionsOf(server);
        Endpoint listen = settings.listen();
        ChannelFuture bound =
                server.bind(new InetSocketAddress(listen.host(), listen.port())).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("web.listen: cannot listen on " + listen + ": "
                            + bound.cause().getMessage() + ".")
                    .causedBy(bound.cause());
        }
        this.listening = bound.channel();
        this.endpoint = settings.advertise()
                .orElseGet(() -> new Endpoint(listen.host(), ((InetSocketAddress) listening.localAddress()).getPort()));
    }

    /**
     * Starts the server; fails with SETTINGS_INVALID if it cannot.
     *
     * @param clients has the certificate, if there is one
     * @param admission sees each call, in this order
     * @param party what each connection is told before it may send anything
     * @param services those of the process for everybody; web pages reach some of them
     * @param executor runs the services' code
     */
    public static WebSocketServer open(
            WebSocketSettings settings,
            Optional<ClientListenerSettings> clients,
            List<ServerInterceptor> admission,
            int party,
            List<BindableService> services,
            Executor executor) {
        return open(settings, clients, admission, party, services, executor, OpenCalls.OF_PROCESS);
    }

    static WebSocketServer open(
            WebSocketSettings settings,
            Optional<ClientListenerSettings> clients,
            List<ServerInterceptor> admission,
            int party,
            List<BindableService> services,
            Executor executor,
            OpenCalls openCalls) {
        List<ServerInterceptor> inOrder = new ArrayList<>(List.of(new FailureReplies(), Caller.identifying()));
        inOrder.addAll(admission);
        WebCalls calls = new WebCalls(
                party,
                services.stream()
                        .filter(service -> SERVICES.contains(
                                service.bindService().getServiceDescriptor().getName()))
                        .map(service -> ServerInterceptors.interceptForward(openCalls.bounded(service), inOrder))
                        .flatMap(service -> service.getMethods().stream())
                        .collect(Collectors.toMap(WebSocketServer::name, Function.identity())),
                openCalls,
                executor);
        return new WebSocketServer(settings, webContext(settings.listen(), clients), calls);
    }

    /** Fails like {@link #open} if web pages could not be served; opens nothing. */
    public static void check(WebSocketSettings web, Optional<ClientListenerSettings> clients) {
        var ignored = webContext(web.listen(), clients);
    }

    /** Returns the certificate of the port for clients, for a server to which browsers speak TLS; empty if there is none. */
    private static Optional<SslContext> webContext(Endpoint listen, Optional<ClientListenerSettings> clients) {
        Optional<Identity> identity = clients.flatMap(port -> TlsContexts.identity(port.tls(), () -> {}));
        if (identity.isEmpty() && !listen.isLoopback()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("web.listen: " + listen + " is not a loopback address, and browsers need a certificate"
                            + " from a public CA there: set clients.certificate, or use 127.0.0.1.")
                    .with("endpoint", listen.toString());
        }
        return identity.map(own -> SslContexts.withoutSessions(SslContextBuilder.forServer(own)));
    }

    private static String name(ServerMethodDefinition<?, ?> method) {
        return method.getMethodDescriptor().getFullMethodName();
    }

    /** Returns where web pages reach this process. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Accepts no more connections; calls that run go on. */
    public void shutdown() {
        var ignored = listening.close().awaitUninterruptibly();
        open.forEach(connection -> connection.pipeline().fireUserEventTriggered(WebConnection.SHUTDOWN));
    }

    /** Closes the port; calls that run have this time to end. */
    public void close(Duration grace) {
        shutdown();
        if (!open.newCloseFuture().awaitUninterruptibly(grace.toMillis(), TimeUnit.MILLISECONDS)) {
            var ignored = open.close().awaitUninterruptibly();
        }
    }
}

package org.morphogen.transport;

import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.proxy.ProxyConnectionEvent;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.handler.proxy.Socks5ProxyHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Leads gRPC through a SOCKS proxy, which it cannot do by itself (grpc-java#6613). gRPC is given only the proxy's address, so it
 * can neither resolve the peer's name nor connect to the peer.
 */
final class SocksChannels {
    /** Tor gives up a stream after that long too. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);

    /** gRPC takes a channel factory only together with event loops. */
    private static final EventLoopGroup LOOPS =
            new MultiThreadIoEventLoopGroup(2, new DefaultThreadFactory("grpc-socks", true), NioIoHandler.newFactory());

    private SocksChannels() {}

    static NettyChannelBuilder builder(Endpoint peer, SocksProxy proxy, String credential) {
        return NettyChannelBuilder.forAddress(proxy.address())
                .overrideAuthority(peer.toString())
                .eventLoopGroup(LOOPS)
                .channelFactory(() -> socket(peer, proxy, credential), InetSocketAddress.class);
    }

    private static Channel socket(Endpoint peer, SocksProxy proxy, String credential) {
        ProxyHandler socks = new Socks5ProxyHandler(proxy.address(), credential, credential);
        socks.setConnectTimeoutMillis(CONNECT_TIMEOUT.toMillis());
        Channel channel = new NioSocketChannel();
        channel.pipeline().addLast(socks, new Tunnel(peer, proxy, socks));
        return channel;
    }

    /** Stands between SOCKS and gRPC, which sees a connection only once the proxy has reached the peer. Runs on the event loop. */
    private static final class Tunnel extends ChannelDuplexHandler {
        private final Endpoint peer;
        private final SocksProxy proxy;
        private final ProxyHandler socks;

        Tunnel(Endpoint peer, SocksProxy proxy, ProxyHandler socks) {
            this.peer = peer;
            this.proxy = proxy;
            this.socks = socks;
        }

        @Override
        public void connect(
                ChannelHandlerContext context,
                SocketAddress remote,
                @Nullable SocketAddress local,
                ChannelPromise promise) {
            var unused = context.connect(InetSocketAddress.createUnresolved(peer.host(), peer.port()), local)
                    .addListener(atProxy -> {
                        if (atProxy.isSuccess()) {
                            promise.trySuccess();
                        } else {
                            promise.tryFailure(failure(proxy.isAway(), atProxy.cause()));
                        }
                    });
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            // The time for the TLS handshake begins with this event, and must not include the building of a circuit.
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProxyConnectionEvent) {
                context.fireChannelActive();
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.fireExceptionCaught(socks.isConnected() ? cause : failure(proxy.didNotConnect(peer, cause), cause));
        }

        private static RuntimeException failure(String why, Throwable cause) {
            return Status.UNAVAILABLE.withDescription(why).withCause(cause).asRuntimeException();
        }
    }
}

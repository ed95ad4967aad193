package org.morphogen.server.grpc;

import com.sun.management.UnixOperatingSystemMXBean;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/**
 * Limits the open connections of a server. When an address has more than its share, its new connections are closed
 * before anything is read from them. gRPC has no such limit. Connections use at most half of the process's file
 * descriptors, so that some are left for the disk. Thread-safe.
 */
@Sharable
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final int HEAP_PER_CONNECTION = 64 << 10;

    /** As many connections as this process has heap and file descriptors for, at all of its servers together. */
    public static final ConnectionLimit OF_PROCESS =
            new ConnectionLimit(Math.min(Runtime.getRuntime().maxMemory() / HEAP_PER_CONNECTION, maxFiles() / 2));

    private final FairShares open;

    ConnectionLimit(long limit) {
        this.open = new FairShares(limit);
    }

    /**
     * Limits the connections of a server that is being built. This replaces the factory for the server's network
     * channel, and gRPC then requires event loops too, which it would otherwise choose itself.
     */
    public void limitConnectionsOf(NettyServerBuilder server) {
        server.channelFactory(this::newServerChannel)
                .bossEventLoopGroup(Loops.ACCEPTING)
                .workerEventLoopGroup(Loops.SERVING);
    }

    /** Limits the connections of another server that is being built, together with those of the first kind. */
    public void limitConnectionsOf(ServerBootstrap server) {
        server.group(Loops.ACCEPTING, Loops.SERVING).channelFactory(this::newServerChannel);
    }

    private ServerChannel newServerChannel() {
        ServerChannel channel = Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        channel.pipeline().addLast(this);
        return channel;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        Peer peer = new Peer(address(connection), false);
        if (open.take(peer, 1)) {
            var ignored = connection.closeFuture().addListener(closed -> open.giveBack(peer, 1));
            context.fireChannelRead(accepted);
        } else {
            RefusalCounters.count(Refusal.CONNECTION);
            connection.unsafe().closeForcibly();
        }
    }

    private static InetAddress address(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    private static long maxFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** The threads that serve network connections, shared by all servers of this process, as gRPC's own threads are. */
    private static final class Loops {
        static final EventLoopGroup ACCEPTING = loops(1, "accept-connections");
        static final EventLoopGroup SERVING = loops(0, "serve-connections");

        /** Creates a group of threads for network connections; 0 threads means two for each processor. */
        private static EventLoopGroup loops(int threads, String name) {
            return new MultiThreadIoEventLoopGroup(
                    threads,
                    new DefaultThreadFactory(name, true),
                    Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        }
    }
}

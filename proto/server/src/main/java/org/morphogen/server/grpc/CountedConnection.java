package org.morphogen.server.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/**
 * Stands first in a connection's pipeline. Holds the connection's share of the {@link ConnectionLimit}, and notes when the
 * connection is used. That of a trusted proxy counts for the proxy until its header has named the client.
 */
// A connection that cannot be closed is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class CountedConnection extends ChannelDuplexHandler {
    /** By local and remote address, which is all that gRPC tells of a connection. */
    private static final Map<List<SocketAddress>, CountedConnection> PROXIED = new ConcurrentHashMap<>();

    private final Channel channel;
    private final ConnectionLimit limit;
    private volatile InetAddress client;
    private volatile FairShares.@Nullable Share share;
    private boolean awaitsHeader;
    private @Nullable ProxyHeader header;

    private CountedConnection(Channel channel, ConnectionLimit limit) {
        this.channel = channel;
        this.limit = limit;
        this.client = addressOf(channel.remoteAddress());
    }

    /** Counts a connection that was just accepted; returns false if there is no room for it. */
    static boolean admit(Channel channel, ConnectionLimit limit, TrustedProxies proxies) {
        CountedConnection counted = new CountedConnection(channel, limit);
        counted.awaitsHeader = proxies.contain(counted.client);
        if (!counted.takeShare()) {
            return false;
        }
        channel.closeFuture().addListener(_ -> counted.giveBack());
        channel.pipeline().addFirst(counted);
        return true;
    }

    /** Returns the address of a connection's client, which a trusted proxy may have named. */
    static InetAddress client(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        CountedConnection proxied = local == null || remote == null ? null : PROXIED.get(List.of(local, remote));
        return proxied == null ? addressOf(remote) : proxied.client;
    }

    private static InetAddress addressOf(@Nullable SocketAddress socket) {
        return socket instanceof InetSocketAddress internet && internet.getAddress() != null
                ? internet.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    private boolean takeShare() {
        share = limit.take(client, this::evict).orElse(null);
        if (share == null) {
            RefusalCounters.count(Refusal.CONNECTION);
        }
        return share != null;
    }

    private void giveBack() {
        Optional.ofNullable(share).ifPresent(FairShares.Share::close);
    }

    private void evict() {
        RefusalCounters.count(Refusal.CONNECTION);
        if (channel.isRegistered()) {
            // From here, and not through the pipeline: HTTP/2 and TLS would wait for the client's last word.
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
        }
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        context.fireChannelRegistered();
        if (Optional.ofNullable(share).filter(FairShares.Share::isEvicted).isPresent()) {
            context.close();
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        touch();
        context.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        touch();
        if (awaitsHeader && message instanceof ByteBuf bytes) {
            readHeader(context, bytes);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void touch() {
        FairShares.Share held = share;
        if (held != null) {
            held.touch();
        }
    }

    private void readHeader(ChannelHandlerContext context, ByteBuf bytes) {
        header = header == null ? new ProxyHeader() : header;
        Optional<ProxyHeader.Read> read;
        try {
            read = header.add(ByteBufUtil.getBytes(bytes));
        } catch (RuntimeException e) {
            RefusalCounters.count(Refusal.PROXY_HEADER);
            context.close();
            return;
        } finally {
            bytes.release();
        }
        read.ifPresent(whole -> goOn(context, whole));
    }

    private void goOn(ChannelHandlerContext context, ProxyHeader.Read whole) {
        awaitsHeader = false;
        header = null;
        client = whole.client().orElse(client);
        giveBack();
        if (!channel.isOpen() || !takeShare()) {
            context.close();
            return;
        }
        List<SocketAddress> ends = List.of(channel.localAddress(), channel.remoteAddress());
        PROXIED.put(ends, this);
        channel.closeFuture().addListener(_ -> PROXIED.remove(ends, this));
        context.fireChannelRead(Unpooled.wrappedBuffer(whole.rest()));
    }
}

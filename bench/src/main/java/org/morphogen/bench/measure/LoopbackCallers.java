package org.morphogen.bench.measure;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;

/** Lets one process be many callers. Only Linux answers at all loopback addresses. */
public final class LoopbackCallers {
    private static final int HOSTS = 250;

    private LoopbackCallers() {}

    /** Returns a channel from a wallet's own loopback address, since a party tells callers apart by that. */
    public static ManagedChannel channel(int wallet, Endpoint to) {
        InetSocketAddress own = new InetSocketAddress("127.1." + wallet / HOSTS + "." + (1 + wallet % HOSTS), 0);
        return NettyChannelBuilder.forAddress(new InetSocketAddress(to.host(), to.port()))
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return own;
                    }
                })
                .directExecutor()
                .maxInboundMessageSize(Limits.MAX_MESSAGE_BYTES)
                .usePlaintext()
                .build();
    }
}

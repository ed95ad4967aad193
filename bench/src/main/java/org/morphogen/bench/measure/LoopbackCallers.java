package org.morphogen.bench.measure;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;

/** Lets one process be many callers. Only Linux answers at all loopback addresses. */
public final class LoopbackCallers {
    private static final int HOSTS = 250;

    private LoopbackCallers() {}

    /** Fails with SETTINGS_INVALID where loopback has only 127.0.0.1. */
    public static InetSocketAddress address(String host) {
        InetSocketAddress own = new InetSocketAddress(host, 0);
        try (Socket probe = new Socket()) {
            probe.bind(own);
            return own;
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("This benchmark calls from many loopback addresses, and cannot use " + host + ".")
                    .advising("Run it on Linux.")
                    .causedBy(e);
        }
    }

    /** Returns a channel from a wallet's own loopback address, since a party tells callers apart by that. */
    public static ManagedChannel channel(int wallet, Endpoint to) {
        InetSocketAddress own = address("127.1." + wallet / HOSTS + "." + (1 + wallet % HOSTS));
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

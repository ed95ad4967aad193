package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests a server with a limit of ten connections. Only Linux has several loopback addresses without configuration. */
@EnabledOnOs(OS.LINUX)
final class ConnectionLimitTest {
    private static final int LIMIT = 10;

    private final List<Socket> sockets = new ArrayList<>();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        new ConnectionLimit(LIMIT).limitConnectionsOf(builder);
        server = builder.build().start();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.shutdownNow();
    }

    @Test
    void oneAddressLeavesConnectionsToOthers() throws IOException {
        for (int i = 0; i < LIMIT * 4 / 5; i++) {
            assertThat(isServed("127.0.0.2")).as("connection %d", i).isTrue();
        }
        assertThat(isServed("127.0.0.2")).isFalse();
        assertThat(isServed("127.0.0.3")).isTrue();

        sockets.getFirst().close();
        await().until(() -> isServed("127.0.0.2"));
    }

    /** Returns whether the server accepts a connection: it then sends its HTTP/2 settings. */
    private boolean isServed(String from) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.ofLiteral(from), 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
        return socket.getInputStream().read() >= 0;
    }
}

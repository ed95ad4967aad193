package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Loopback;
import org.morphogen.fixture.Waits;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/** Tests servers with a limit of ten connections. */
final class ConnectionLimitTest {
    private static final int LIMIT = 10;
    private static final String PROXY = "127.0.0.9";
    private static final byte[] VERSION_1 =
            "PROXY TCP4 192.0.2.7 192.0.2.1 50000 443\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERSION_2 =
            HexFormat.of().parseHex("0d0a0d0a000d0a515549540a2111000cc0000207c0000201c35001bb");

    private final FairShares shared = new FairShares(LIMIT, FairShares.Victim.IDLEST);
    private final List<Socket> sockets = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void idleConnectionsOfTheLargestHolderMakeRoom() throws IOException {
        Server server = start(Optional.empty());
        for (int i = 0; i < LIMIT; i++) {
            assertThat(isServed(connect(server, "127.0.0.2")))
                    .as("connection %d", i)
                    .isTrue();
        }
        assertThat(isServed(connect(server, "127.0.0.2"))).isFalse();

        assertThat(isServed(connect(server, "127.0.0.3"))).isTrue();
        awaitEnd(sockets.getFirst());
        assertThat(shared.taken()).isEqualTo(LIMIT);

        sockets.get(1).close();
        await().until(() -> shared.taken() == LIMIT - 1);
    }

    @Test
    void thePartysOwnPortHasAReserve() throws IOException {
        Server clients = start(Optional.empty());
        Server own = start(Optional.of(new FairShares(2, FairShares.Victim.IDLEST)));
        for (int host = 0; host < LIMIT; host++) {
            assertThat(isServed(connect(clients, "127.0.1." + (1 + host)))).isTrue();
        }

        assertThat(isServed(connect(clients, "127.0.0.3"))).isFalse();
        assertThat(isServed(connect(own, "127.0.0.3"))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTrustedProxyNamesTheClientInAnyPieces(int version) throws IOException {
        Socket socket = connect(start(Optional.empty()), PROXY);
        socket.setTcpNoDelay(true);
        for (byte one : version == 1 ? VERSION_1 : VERSION_2) {
            socket.getOutputStream().write(one);
        }

        await().until(() -> client(socket).equals("192.0.2.7"));
        socket.close();
        await().until(() -> shared.taken() == 0 && client(socket).equals(PROXY));
    }

    @Test
    @Tag("slow")
    void clientsBehindAProxyAreCountedApart() throws IOException {
        Server server = start(Optional.empty());
        for (int i = 0; i < LIMIT; i++) {
            Socket socket = connect(server, PROXY);
            socket.getOutputStream().write(VERSION_2);
            await().until(() -> client(socket).equals("192.0.2.7"));
        }

        Socket other = connect(server, PROXY);
        other.getOutputStream().write("PROXY TCP6 2001:db8::1 2001:db8::2 1 2\r\n".getBytes(StandardCharsets.US_ASCII));
        await().until(() -> client(other).startsWith("2001:db8:"));
        assertThat(shared.taken()).isEqualTo(LIMIT);
    }

    @Test
    void othersAreNotBelievedAndAProxyMustSendItsHeader() throws IOException {
        Server server = start(Optional.empty());
        long before = RefusalCounters.total(Refusal.PROXY_HEADER);
        Socket stranger = connect(server, "127.0.0.2");
        Socket proxy = connect(server, PROXY);
        stranger.getOutputStream().write(VERSION_1);
        proxy.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

        awaitEnd(stranger);
        awaitEnd(proxy);
        assertThat(RefusalCounters.total(Refusal.PROXY_HEADER)).isEqualTo(before + 1);
    }

    @Test
    void proxiesAreAddressesOrNetworks() {
        TrustedProxies proxies = new TrustedProxies(List.of("10.0.0.0/8", "192.0.2.1", "2001:db8::/32"));

        assertThat(List.of("10.9.8.7", "192.0.2.1", "2001:db8:5::1"))
                .allMatch(one -> proxies.contain(InetAddress.ofLiteral(one)));
        assertThat(List.of("11.0.0.1", "192.0.2.2", "a00::1"))
                .noneMatch(one -> proxies.contain(InetAddress.ofLiteral(one)));
        for (String wrong : List.of("proxy.example", "10.0.0.0/33", "10.0.0.0/", "", "10.0.0.1:443")) {
            assertThatThrownBy(() -> new TrustedProxies(List.of(wrong))).hasMessageContaining("such as 10.0.0.0/8");
        }
    }

    private Server start(Optional<FairShares> reserve) throws IOException {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        new ConnectionLimit(shared, reserve, new TrustedProxies(List.of(PROXY))).limitConnectionsOf(builder);
        servers.add(builder.build().start());
        return servers.getLast();
    }

    private Socket connect(Server server, String from) throws IOException {
        Loopback.assumeSeveralAddresses();
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        socket.bind(new InetSocketAddress(InetAddress.ofLiteral(from), 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
        return socket;
    }

    /** Returns whether the server accepts a connection: it then sends its HTTP/2 settings. */
    private static boolean isServed(Socket socket) throws IOException {
        return socket.getInputStream().read() >= 0;
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            socket.close();
        }
    }

    private static String client(Socket socket) {
        return CountedConnection.client(
                        socket.getRemoteSocketAddress(), new InetSocketAddress(PROXY, socket.getLocalPort()))
                .getHostAddress();
    }
}

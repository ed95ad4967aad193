package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that never arrive whole are ended by their own timer. The idle timeouts are longer than these sockets wait. */
@Tag("slow")
class SlowRequestsTest {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
    private static final String CALL = "{\"id\":1,\"method\":\"eth_one\"}";
    private static final String POST = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
    private static final String WHOLE = POST + "Content-Length: " + CALL.length() + "\r\n\r\n" + CALL;
    private static final String UPGRADE = """
            GET / HTTP/1.1
            Host: localhost
            Upgrade: websocket
            Connection: Upgrade
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==
            Sec-WebSocket-Version: 13

            """.replace("\n", "\r\n");

    @Test
    void theyAreClosedAndQuietConnectionsAreNot() throws IOException {
        try (Gateway gateway = FakeServices.start((method, _) -> TextNode.valueOf(method), Optional.empty());
                Socket quiet = open(gateway, WHOLE, "eth_one");
                Socket quietSocket = open(gateway, UPGRADE, "\r\n\r\n");
                Socket headers = open(gateway, POST, "");
                Socket laterHeaders = open(gateway, WHOLE, "eth_one");
                Socket body = open(gateway, POST + "Content-Length: 100\r\n\r\n{", "");
                Socket refusedBody =
                        open(gateway, "PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n", "");
                Socket message = open(gateway, UPGRADE, "\r\n\r\n")) {
            exchange(quietSocket, frame(0x01, "{") + frame(0x80, CALL.substring(1)), "eth_one");
            exchange(message, frame(0x01, "{"), "");
            Thread.startVirtualThread(() -> trickle(laterHeaders));

            assertThat(rest(headers)).isEmpty();
            assertThat(rest(laterHeaders)).doesNotContain("HTTP");
            assertThat(rest(body)).startsWith("HTTP/1.1 408").contains("within 10 s");
            assertThat(rest(refusedBody)).startsWith("HTTP/1.1 405");
            assertThat(rest(message)).contains("within 10 s");
            exchange(quiet, WHOLE, "eth_one");
            exchange(quietSocket, frame(0x81, CALL), "eth_one");
        }
    }

    private static Socket open(Gateway gateway, String sent, String awaited) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
        exchange(socket, sent, awaited);
        return socket;
    }

    private static void exchange(Socket socket, String sent, String awaited) throws IOException {
        socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
        StringBuilder received = new StringBuilder();
        while (!received.toString().endsWith(awaited)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after %s", received).isNotNegative();
            received.append((char) next);
        }
    }

    /** Returns a WebSocket frame whose mask is zero. */
    private static String frame(int firstByte, String text) {
        return "" + (char) firstByte + (char) (0x80 | text.length()) + "\0\0\0\0" + text;
    }

    private static void trickle(Socket socket) {
        try {
            exchange(socket, POST + "X-Slow: ", "");
            while (true) {
                Thread.sleep(Duration.ofSeconds(1));
                exchange(socket, "a", "");
            }
        } catch (IOException | InterruptedException e) {
            // The connection has ended.
        }
    }

    /** Returns what comes until the gateway ends the connection. */
    private static String rest(Socket socket) throws IOException {
        try {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (SocketException e) {
            // A byte of ours has met the closed socket.
            return "";
        }
    }
}

package org.morphogen.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EthereumNodeHttpTest {
    private static final int MAX_BYTES = 10_000;
    private static final Duration LONG = Duration.ofMinutes(1);

    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @Test
    void authorizesAndDecompressesWhateverTheStatus() throws Exception {
        node.createContext("/", exchange -> {
            String heard = exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + text(exchange.getRequestBody());
            sendCompressed(exchange, 403, gzip(heard));
        });

        try (EthereumNodeHttp http = http(LONG)) {
            assertThat(http.<String>post("[]", MAX_BYTES, (status, body) -> status + " " + text(body)))
                    .isEqualTo("403 /api/?key=1 Basic bWU6aGlkZGVu []");
            assertThat(http.<String>get("/eth/v1", MAX_BYTES, (_, body) -> text(body)))
                    .isEqualTo("/api/eth/v1?key=1 Basic bWU6aGlkZGVu ");
            assertThat(http.<String>get("/eth/v1?count=2", MAX_BYTES, (_, body) -> text(body)))
                    .startsWith("/api/eth/v1?count=2&key=1 ");
        }
    }

    @Test
    void aMalformedLengthIsAnIoFailureThatDoesNotQuoteIt() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EthereumNodeHttp http = new EthereumNodeHttp(
                        EthereumNodeUrl.of(URI.create("http://127.0.0.1:" + server.getLocalPort())),
                        LONG,
                        EthereumNodeHttp.Encoding.GZIP)) {
            var reply = new FutureTask<>(() -> http.get("/", MAX_BYTES, (_, body) -> text(body)));
            Thread.startVirtualThread(reply);
            try (Socket socket = server.accept()) {
                assertThat(socket.getInputStream().read()).isPositive();
                socket.getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: evil\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

                assertThatThrownBy(reply::get)
                        .cause()
                        .isInstanceOf(IOException.class)
                        .hasMessageNotContaining("evil");
            }
        }
    }

    @Test
    void boundsTheBytesAfterDecompression() {
        node.createContext("/", exchange -> sendCompressed(exchange, 200, gzip(" ".repeat(MAX_BYTES + 1))));

        assertFails(LONG, ReplyTooLargeException.class);
    }

    @Test
    void boundsTheBytesBeforeDecompression() throws IOException {
        byte[] nothing = gzip("");
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        while (members.size() <= MAX_BYTES) {
            members.writeBytes(nothing);
        }
        node.createContext("/", exchange -> sendCompressed(exchange, 200, members.toByteArray()));

        assertFails(LONG, ReplyTooLargeException.class);
    }

    @Test
    void theDeadlineCoversABodyThatNeverEnds() {
        node.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('[');
            exchange.getResponseBody().flush();
        });

        assertFails(Duration.ofMillis(300), HttpTimeoutException.class);
    }

    private void assertFails(Duration deadline, Class<? extends IOException> how) {
        try (EthereumNodeHttp http = http(deadline)) {
            assertThatThrownBy(() -> http.post("[]", MAX_BYTES, (_, body) -> text(body)))
                    .isInstanceOf(how);
        }
    }

    private EthereumNodeHttp http(Duration deadline) {
        URI url = URI.create("http://me:hidden@127.0.0.1:" + node.getAddress().getPort() + "/api/?key=1");
        return new EthereumNodeHttp(EthereumNodeUrl.of(url), deadline, EthereumNodeHttp.Encoding.GZIP);
    }

    private static String text(InputStream body) throws IOException {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static void sendCompressed(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}

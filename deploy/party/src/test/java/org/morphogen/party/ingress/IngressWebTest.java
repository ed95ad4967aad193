package org.morphogen.party.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Loopback;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.SharedReply;
import org.morphogen.protocol.v1.SharedRequest;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.web.WebPage;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;

/** Tests HTTP/1.1 at the ingress: WebSockets, other requests, and whom a PROXY header convinces. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IngressWebTest {
    private static final String CLAIM = "PROXY TCP4 192.0.2.7 127.0.0.1 5000 443\r\n";
    private static final String UPGRADE = """
            GET /morphogen.v1.QueryService/Overflow HTTP/1.1\r
            Host: localhost\r
            Connection: keep-alive, Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            Sec-WebSocket-Protocol: morphogen\r
            X-Forwarded-For: 192.0.2.8\r
            \r
            """;

    private final FakeParty party = new FakeParty(List.of());
    private final Endpoint port = party.openPlain("127.0.0.9").endpoint();

    @AfterEach
    void close() {
        party.close();
    }

    @Test
    void theRealAddressArrives() throws IOException {
        Loopback.assumeSeveralAddresses();
        assertThat(callerSeen("127.0.0.2", "")).endsWith("127.0.0.2 []");
    }

    @Test
    void callsShareAWebSocket() throws Exception {
        String get = ClusterViewServiceGrpc.getGetMethod().getFullMethodName();
        WebPage page = WebPage.open(
                party.browser(HttpClient.newBuilder()).newWebSocketBuilder(),
                URI.create("ws://" + port + "/" + get),
                false,
                "morphogen",
                "morphogen.shared");
        assertThat(page.next()).isEqualTo("{\"party\":1,\"shared\":true}");

        for (int id = 1; id <= 2 * Limits.MAX_CALLS_PER_CONNECTION; id++) {
            page.send(SharedRequest.newBuilder().setCallId(id).setMethod(get).build())
                    .join();
            SharedReply reply = SharedReply.parseFrom((ByteString) page.next());
            assertThat(reply.getCallId()).isEqualTo(id);
            assertThat(ClusterView.parseFrom(reply.getPiece()).getParty()).isEqualTo(1);
            assertThat(SharedReply.parseFrom((ByteString) page.next()).getEndsCall())
                    .isTrue();
        }
        page.send(SharedRequest.getDefaultInstance()).join();
        assertThat(page.next()).isEqualTo(ByteString.EMPTY);
        party.coordinator.listeners.stopAccepting();
        assertThat(page.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void aTrustedProxyNamesTheClient() throws IOException {
        Loopback.assumeSeveralAddresses();
        assertThat(callerSeen("127.0.0.9", CLAIM)).endsWith("192.0.2.7 []");
        assertThat(callerSeen("127.0.0.9", "PROXY TCP6 2001:db8::7 ::1 5000 443\r\n"))
                .endsWith("2001:db8:0:0:0:0:0:7 []");
    }

    /** The processes behind the ingress would believe this address. */
    @ParameterizedTest
    @ValueSource(strings = {UPGRADE, Frames.PREFACE})
    void aClientsOwnProxyHeaderIsRefusedEvenFromLoopback(String request) throws IOException {
        assertThat(answerTo(CLAIM + request)).startsWith("HTTP/1.1 400");
    }

    @ParameterizedTest
    @CsvSource({"GET /, 200", "GET /?from=a, 200", "HEAD /, 200", "GET /metrics, 404", "POST /, 405", "nonsense, 400"})
    void otherRequestsGetAPage(String line, int status) throws IOException {
        assertThat(answerTo(line + " HTTP/1.1\r\nHost: a\r\n\r\n")).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void tooLongHeadersAreRefused() throws IOException {
        assertThat(answerTo("GET / HTTP/1.1\r\nA: " + "a".repeat(Limits.MAX_METADATA_BYTES) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void aNodeThatIsDownIsNamed() throws IOException {
        party.node.close();
        assertThat(answerTo(UPGRADE)).startsWith("HTTP/1.1 503").contains("node is not running");
    }

    @Test
    @Tag("slow")
    void aPageThatDoesNotReadHoldsUpItsSender() throws Exception {
        WebPage page = page(SnapshotServiceGrpc.getFetchMethod(), true);
        page.send(FetchRequest.getDefaultInstance()).join();
        await().until(() -> party.memory.taken() > 0);
        for (int i = 0; i < 20; i++) {
            assertThat(callerSeen("127.0.0.1", "")).isNotEmpty();
        }
        assertThat(party.coordinator.piecesSent.get()).isLessThan(FakeProcess.PIECES);

        page.socket().request(1);
        assertThat(page.next()).isEqualTo(FakeParty.STATED);
        for (int i = 0; i < FakeProcess.PIECES; i++) {
            assertThat(page.next()).isEqualTo(FakeProcess.piece(i).toByteString());
        }
        assertThat(page.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void aPageThatVanishesEndsItsCall() throws Exception {
        WebPage page = page(QueryServiceGrpc.getQueryMethod(), false);
        party.node.streams.take().request(1);
        page.socket().abort();
        party.node.cancelled.await();
    }

    private WebPage page(MethodDescriptor<?, ?> method, boolean lazy) throws IOException {
        URI url = URI.create("ws://" + port + "/" + method.getFullMethodName());
        return WebPage.open(party.browser(HttpClient.newBuilder()).newWebSocketBuilder(), url, lazy, "morphogen");
    }

    private String callerSeen(String from, String header) throws IOException {
        try (Socket socket = send(from, header + UPGRADE)) {
            assertThat(readUntil(socket, FakeParty.STATED)).startsWith("HTTP/1.1 101");
            byte[] emptyMessage = {(byte) 0x82, (byte) 0x80, 0, 0, 0, 0};
            socket.getOutputStream().write(emptyMessage);
            return readUntil(socket, "]");
        }
    }

    private String answerTo(String request) throws IOException {
        try (Socket socket = send("127.0.0.1", request)) {
            return readUntil(socket, ".\n");
        }
    }

    private Socket send(String from, String text) throws IOException {
        Socket socket = new Socket(port.host(), port.port(), InetAddress.ofLiteral(from), 0);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Reads up to a text, or to the connection's end. */
    private static String readUntil(Socket socket, String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end) < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                break;
            }
            read.append((char) next);
        }
        return read.toString();
    }
}

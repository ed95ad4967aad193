package org.morphogen.server.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.ClientListener;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.grpc.OpenCalls;
import org.morphogen.transport.Authority;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustedCas;

final class WebSocketServerTest {
    private static final int PARTY = 1;
    private static final String STATED = "{\"party\":1}";
    private static final String QUERY = "morphogen.v1.QueryService/Query";
    private static final String GET = "morphogen.v1.ClusterViewService/Get";
    private static final String FETCH = "morphogen.v1.SnapshotService/Fetch";
    private static final int ANSWER_BYTES = 100 << 10;
    private static final String TOKEN = "a token of 24 characters".replace(' ', '-');

    @TempDir
    private Path folder;

    private final AtomicLong clock = new AtomicLong();
    private final OpenCalls calls = new OpenCalls(20, 4 << 20, clock::get);
    private final HttpClient browser = HttpClient.newHttpClient();
    private final List<WebSocketServer> doors = new ArrayList<>();
    private final Answers answers = new Answers();
    private final Pieces fetched = new Pieces();

    @AfterEach
    void close() {
        browser.shutdownNow();
        doors.forEach(door -> door.close(Duration.ZERO));
    }

    @Test
    void queriesAreAnsweredInAnyOrderOnceThePartyIsStated() throws Exception {
        WebPage page = WebPage.open(browser, url(open(List.of(), Optional.empty()), QUERY));

        assertThat(page.next()).isEqualTo(STATED);
        assertThat(page.socket().getSubprotocol()).isEqualTo("morphogen");
        page.send(query(1)).join();
        page.send(query(2)).join();

        assertThat(QueryAnswer.parseFrom((ByteString) page.next()).getQueryId()).isEqualTo(2);
        assertThat(QueryAnswer.parseFrom((ByteString) page.next()).getQueryId()).isEqualTo(1);
        page.socket().sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(page.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);
        await().untilTrue(answers.cancelled);
        await().until(() -> calls.calls().taken() == 0 && calls.bytes().taken() == 0);
    }

    /** What is no part of a message, such as a ping, does not count as a message that never ends. */
    @Test
    void aMessageMayComeInPiecesAndAStreamMayRest() throws Exception {
        Endpoint door = open(List.of(), Optional.empty());
        WebPage page = WebPage.open(browser, url(door, QUERY));
        page.next();
        for (int round = 0; round < 2; round++) {
            for (int id = 1; id <= 2; id++) {
                byte[] message = query(id).toByteArray();
                page.socket().sendBinary(ByteBuffer.wrap(message, 0, 1), false).join();
                page.socket().sendPing(ByteBuffer.allocate(3)).join();
                page.socket()
                        .sendBinary(ByteBuffer.wrap(message, 1, message.length - 1), true)
                        .join();
            }
            assertThat(QueryAnswer.parseFrom((ByteString) page.next()).getQueryId())
                    .isEqualTo(2);
            assertThat(QueryAnswer.parseFrom((ByteString) page.next()).getQueryId())
                    .isEqualTo(1);
            page.socket().sendPing(ByteBuffer.allocate(3)).join();
            await().until(() -> calls.bytes().taken() == 0);

            clock.addAndGet(Limits.LONGEST_STALL.plusSeconds(1).toNanos());
            calls.endStalled();
            assertThat(WebPage.open(browser, url(door, GET)).next()).isEqualTo(STATED);
        }
    }

    @Test
    void whoeverCallsIsAStrangerEvenFromThisMachine() throws Exception {
        WebPage page = WebPage.open(browser, url(open(List.of(), Optional.empty()), GET));
        page.next();
        page.send(GetViewRequest.getDefaultInstance()).join();

        assertThat(ClusterView.parseFrom((ByteString) page.next()).getPaused()).isEqualTo("an unauthenticated caller");
        assertThat(page.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void failuresAreTexts() throws Exception {
        Endpoint door = open(List.of(), Optional.empty());
        WebPage unknown = WebPage.open(browser, url(door, FETCH));
        unknown.next();
        unknown.send(FetchRequest.newBuilder().setFile("none").build()).join();

        assertThat(unknown.next())
                .isEqualTo("{\"reason\":\"SNAPSHOT_UNKNOWN\",\"message\":\"There is no \\\"none\\\".\","
                        + "\"facts\":{\"file\":\"none\"}}");
        assertThat(unknown.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);

        assertThat(failure(
                        door,
                        page -> page.send(query(1).toBuilder()
                                .setTable("x".repeat(Limits.MAX_REQUEST_BYTES))
                                .build())))
                .contains("REQUEST_TOO_LARGE");
        assertThat(failure(door, page -> page.socket().sendText("a text", true)))
                .contains("REQUEST_INVALID");
        assertThat(failure(door, page -> page.socket().sendBinary(ByteBuffer.wrap(new byte[] {-1, -1}), true)))
                .contains("REQUEST_INVALID");
    }

    private interface Sending {
        CompletableFuture<WebSocket> by(WebPage page);
    }

    private String failure(Endpoint door, Sending sending) throws Exception {
        WebPage page = WebPage.open(browser, url(door, QUERY));
        page.next();
        var _ = sending.by(page);
        return (String) page.next();
    }

    @Test
    void otherCallsAndOtherSitesAreRefused() throws Exception {
        Endpoint door = open(List.of("https://wallet.example"), Optional.empty());

        assertThat(refusal(door, "morphogen.v1.BlockArchiveService/Fetch", "https://wallet.example", "morphogen"))
                .isEqualTo(404);
        assertThat(refusal(door, GET, "https://other.example", "morphogen")).isEqualTo(403);
        assertThat(refusal(door, GET, "https://wallet.example", "chat")).isEqualTo(400);
        assertThat(WebPage.open(from("https://wallet.example"), url(door, GET), false, "morphogen")
                        .next())
                .isEqualTo(STATED);
        assertThat(WebPage.open(browser, url(door, GET)).next()).isEqualTo(STATED);
    }

    private int refusal(Endpoint door, String method, String origin, String subprotocol) {
        try {
            WebPage.open(from(origin), url(door, method), false, subprotocol);
            return 101;
        } catch (WebSocketHandshakeException e) {
            return e.getResponse().statusCode();
        }
    }

    private WebSocket.Builder from(String origin) {
        return browser.newWebSocketBuilder().header("Origin", origin);
    }

    @Test
    void nothingIsCompressed() throws Exception {
        Endpoint door = open(List.of(), Optional.empty());
        try (Socket socket = new Socket(door.host(), door.port());
                BufferedReader answer = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("""
                    GET /%s HTTP/1.1
                    Host: party.example
                    Connection: Upgrade
                    Upgrade: websocket
                    Sec-WebSocket-Version: 13
                    Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
                    Sec-WebSocket-Protocol: morphogen
                    Sec-WebSocket-Extensions: permessage-deflate

                    """.formatted(GET).replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            List<String> head = new ArrayList<>();
            for (String line = answer.readLine(); !line.isEmpty(); line = answer.readLine()) {
                head.add(line.toLowerCase(Locale.ROOT));
            }

            assertThat(head.getFirst()).contains("101");
            assertThat(head).noneMatch(line -> line.contains("extensions"));

            // A frame that announces a gigabyte is refused before any of it has come.
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(14)
                            .putShort((short) 0x82ff)
                            .putLong(1 << 30)
                            .array());
            StringBuilder frames = new StringBuilder();
            while (frames.indexOf("REQUEST_TOO_LARGE") < 0) {
                int next = answer.read();
                assertThat(next).as("after %s", frames).isNotNegative();
                frames.append((char) next);
            }
        }
    }

    /** One answer at most waits in the server; after a minute the call ends. */
    @Test
    void whoReadsNothingIsDropped() throws Exception {
        Endpoint door = open(List.of(), Optional.empty());
        WebPage lazy = WebPage.open(browser.newWebSocketBuilder(), url(door, FETCH), true, "morphogen");
        lazy.send(FetchRequest.newBuilder().setFile("endless").build()).join();
        await().until(() -> fetched.sent.get() > 0);

        await().until(() -> {
            clock.addAndGet(Limits.LONGEST_STALL.plusSeconds(1).toNanos());
            calls.endStalled();
            return fetched.cancelled.get();
        });

        assertThat(fetched.maxWaiting.get()).isLessThan(2 * ANSWER_BYTES);
        await().until(() -> calls.calls().taken() == 0 && calls.bytes().taken() == 0);
    }

    @Test
    void whoeverNeedsATokenElsewhereNeedsItHere() throws Exception {
        Path tokens = Files.writeString(folder.resolve("tokens"), "alice " + TOKEN + "\n");
        Endpoint door = open(
                List.of(),
                Optional.of(new ClientListenerSettings(
                        new Endpoint("127.0.0.1", 0),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(tokens),
                        List.of(),
                        Optional.empty(),
                        Optional.empty())));
        WebPage without = WebPage.open(browser, url(door, GET));
        assertThat(without.next()).isEqualTo(STATED);
        assertThat((String) without.next()).contains("NOT_ALLOWED");

        String sent = Base64.getUrlEncoder().withoutPadding().encodeToString(TOKEN.getBytes(StandardCharsets.UTF_8));
        WebPage with = WebPage.open(browser.newWebSocketBuilder(), url(door, GET), false, "morphogen", "token." + sent);
        assertThat(with.next()).isEqualTo(STATED);
        with.send(GetViewRequest.getDefaultInstance()).join();
        assertThat(with.next()).isInstanceOf(ByteString.class);
    }

    @Test
    void theCertificateIsThatForClients() throws Exception {
        Authority authority = new Authority(folder, "public");
        TlsSettings issued = authority.issue("party", "127.0.0.1");
        Endpoint door = open(
                List.of(),
                Optional.of(new ClientListenerSettings(
                        new Endpoint("127.0.0.1", 0),
                        Optional.empty(),
                        issued.certificate(),
                        issued.privateKey(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty())));
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(
                null, new TrustManager[] {new TrustedCas("trusted", Optional.of(authority.certificateFile()))}, null);
        try (HttpClient secure = HttpClient.newBuilder().sslContext(trusting).build()) {
            WebPage page = WebPage.open(secure, URI.create("wss://" + door + "/" + GET));
            assertThat(page.next()).isEqualTo(STATED);
            page.send(GetViewRequest.getDefaultInstance()).join();
            assertThat(page.next()).isInstanceOf(ByteString.class);
            assertThat(page.next()).isEqualTo(WebSocket.NORMAL_CLOSURE);
        }
    }

    @Test
    void plainTextDoesNotLeaveTheMachine() {
        WebSocketSettings everywhere =
                new WebSocketSettings(new Endpoint("10.0.0.1", 0), Optional.empty(), List.of(), List.of());

        assertThatThrownBy(() -> WebSocketServer.check(everywhere, Optional.empty()))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.SETTINGS_INVALID))
                .hasMessageContaining("clients.certificate");
    }

    private Endpoint open(List<String> origins, Optional<ClientListenerSettings> clients) {
        List<BindableService> services = List.of(
                PartyHeader.withParty(PARTY, answers),
                PartyHeader.withParty(PARTY, new View()),
                PartyHeader.withParty(PARTY, fetched),
                new BlockArchiveServiceGrpc.BlockArchiveServiceImplBase() {});
        WebSocketServer door = WebSocketServer.open(
                new WebSocketSettings(new Endpoint("127.0.0.1", 0), Optional.empty(), origins, List.of()),
                clients,
                admission(clients),
                PARTY,
                services,
                Thread::startVirtualThread,
                calls);
        doors.add(door);
        return door.endpoint();
    }

    private static List<ServerInterceptor> admission(Optional<ClientListenerSettings> clients) {
        return clients.map(ClientListener::admission).orElse(List.of());
    }

    private static URI url(Endpoint door, String method) {
        return URI.create("ws://" + door + "/" + method);
    }

    private static QueryRequest query(int id) {
        return QueryRequest.newBuilder().setQueryId(id).build();
    }

    /** Answers of each two queries the second before the first. */
    private static final class Answers extends QueryServiceGrpc.QueryServiceImplBase {
        /** More than a call may leave unread without being counted. */
        private static final WayRows ROWS = WayRows.newBuilder()
                .setRows(ByteString.copyFrom(new byte[20 << 10]))
                .build();

        private final AtomicBoolean cancelled = new AtomicBoolean();

        @Override
        public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> caller) {
            ((ServerCallStreamObserver<QueryAnswer>) caller).setOnCancelHandler(() -> cancelled.set(true));
            List<QueryRequest> asked = new ArrayList<>();
            return new StreamObserver<>() {
                @Override
                public void onNext(QueryRequest request) {
                    asked.add(request);
                    if (asked.size() == 2) {
                        asked.reversed()
                                .forEach(query -> caller.onNext(QueryAnswer.newBuilder()
                                        .setQueryId(query.getQueryId())
                                        .setRows(AnswerRows.newBuilder().addWays(ROWS))
                                        .build()));
                        asked.clear();
                    }
                }

                @Override
                public void onError(Throwable ended) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private static final class View extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> caller) {
            caller.onNext(
                    ClusterView.newBuilder().setPaused(Caller.current().name()).build());
            caller.onCompleted();
        }
    }

    /** Has one file, without end, which it sends as fast as the client reads. */
    private final class Pieces extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        private final AtomicLong sent = new AtomicLong();
        private final AtomicLong maxWaiting = new AtomicLong();
        private final AtomicBoolean cancelled = new AtomicBoolean();

        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> caller) {
            if (!request.getFile().equals("endless")) {
                throw FailureReason.SNAPSHOT_UNKNOWN
                        .because("There is no \"" + request.getFile() + "\".")
                        .with("file", request.getFile());
            }
            ServerCallStreamObserver<FilePiece> reader = (ServerCallStreamObserver<FilePiece>) caller;
            FilePiece piece = FilePiece.newBuilder()
                    .setData(ByteString.copyFrom(new byte[ANSWER_BYTES]))
                    .build();
            reader.setOnCancelHandler(() -> cancelled.set(true));
            reader.setOnReadyHandler(() -> {
                while (reader.isReady()) {
                    reader.onNext(piece);
                    sent.incrementAndGet();
                    maxWaiting.accumulateAndGet(calls.bytes().taken(), Math::max);
                }
            });
        }
    }
}

package org.morphogen.client.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;

class ExecutionClientHeadersTest {
    private static final Bytes32 HASH = Bytes32.parse("0x" + "aa".repeat(32));
    private static final Bytes32 ROOT = Bytes32.parse("0x" + "bb".repeat(32));
    private static final Duration LONG = Duration.ofSeconds(50);

    /** How often the node still says that it does not have block 7. */
    private final AtomicInteger without = new AtomicInteger();

    private final CountDownLatch askedForBlock8 = new CountDownLatch(1);
    private volatile String authorization = "";

    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", this::answer);
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @Test
    void waitsForABlockThatThePartiesKnewFirst() {
        without.set(3);
        try (ExecutionClientHeaders headers = headers("", LONG)) {
            assertThat(headers.stateRoot(7, HASH)).contains(ROOT);
        }
        assertThat(without).hasNegativeValue();
    }

    @Test
    void waitingForABlockHoldsUpNoOtherQuestion() throws Exception {
        try (ExecutionClientHeaders headers = headers("", LONG)) {
            var later = CompletableFuture.supplyAsync(() -> headers.stateRoot(8, HASH), Thread::startVirtualThread);
            assertThat(askedForBlock8.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();

            assertThat(headers.stateRoot(7, HASH)).contains(ROOT);
            assertThat(later).isNotDone();
        }
    }

    @Test
    void tellsItsNewestBlock() {
        try (ExecutionClientHeaders headers = headers("", LONG)) {
            assertThat(headers.newestNumber()).hasValue(7);
        }
    }

    @Test
    void doesNotHaveABlockThatAnotherOneReplaced() {
        try (ExecutionClientHeaders headers = headers("", LONG)) {
            assertThat(headers.stateRoot(7, ROOT)).isEmpty();
        }
    }

    @Test
    void sendsUserAndPasswordAsBasicAuthorization() {
        try (ExecutionClientHeaders headers = headers("me:hidden@", LONG)) {
            assertThat(headers.stateRoot(7, HASH)).contains(ROOT);
        }
        assertThat(authorization).isEqualTo("Basic bWU6aGlkZGVu");
    }

    @Test
    void refusesTheHeaderOfAnotherBlock() {
        try (ExecutionClientHeaders headers = headers("", LONG)) {
            assertThatThrownBy(() -> headers.stateRoot(6, HASH)).hasMessageContaining("no usable header of block 6");
        }
    }

    @Test
    void aFailureDoesNotTellThePassword() {
        node.stop(0);
        try (ExecutionClientHeaders headers = headers("me:hidden@", Duration.ofMillis(1))) {
            assertThatThrownBy(() -> headers.stateRoot(7, HASH))
                    .hasMessageNotContaining("hidden")
                    .hasMessageContaining("127.0.0.1");
        }
    }

    private ExecutionClientHeaders headers(String user, Duration timeout) {
        int port = node.getAddress().getPort();
        return new ExecutionClientHeaders(URI.create("http://" + user + "127.0.0.1:" + port), timeout);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            boolean isBlock8 = request.contains("\"0x8\"");
            if (isBlock8) {
                askedForBlock8.countDown();
            }
            String block = isBlock8 || without.getAndDecrement() > 0
                    ? "null"
                    : "{'number':'0x7','hash':'%s','parentHash':'%s','stateRoot':'%s','transactions':[]}"
                            .formatted(HASH, ROOT, ROOT);
            byte[] answer = ("{'jsonrpc':'2.0','id':1,'result':" + block + "}")
                    .replace('\'', '"')
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
        }
    }
}

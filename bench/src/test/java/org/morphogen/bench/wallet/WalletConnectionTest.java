package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WalletConnectionTest {
    private static final Ask SEVEN = Ask.of("eth_getBalance", "0x", "0x7");
    /** Only keeps a failure from hanging. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final HttpServer gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final WalletConnection wallet = new WalletConnection(
            URI.create("http://127.0.0.1:" + gateway.getAddress().getPort()));
    private volatile Optional<String> reply = Optional.empty();

    WalletConnectionTest() throws IOException {
        gateway.createContext("/", exchange -> {
            if (reply.isPresent()) {
                try (exchange) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(reply.orElseThrow().getBytes(StandardCharsets.UTF_8));
                }
            }
        });
        gateway.start();
    }

    @AfterEach
    void stop() {
        wallet.close();
        gateway.stop(0);
    }

    @Test
    void errorsAndWrongResultsAreProblems() {
        assertThat(problem("{\"result\":\"0x7\"}", false)).isEmpty();
        assertThat(problem("{\"result\":\"0x70\"}", false)).contains("WRONG RESULT of eth_getBalance");
        assertThat(problem("[{\"result\":\"0x7\"},{\"result\":\"0x8\"}]", true))
                .contains("WRONG RESULT of eth_getBalance");
        assertThat(problem("{\"error\":{\"message\":\"too many\"}}", true)).contains("too many");
        assertThat(wallet.hasUnanswered()).isFalse();
    }

    @Test
    void aRequestWithoutReplyIsGivenUp() {
        assertThat(wallet.ask(List.of(SEVEN), false, Duration.ZERO).join()).contains("no reply in 0 s");
        assertThat(wallet.hasUnanswered()).isTrue();
    }

    private Optional<String> problem(String text, boolean isBatch) {
        reply = Optional.of(text);
        return wallet.ask(List.of(SEVEN, SEVEN), isBatch, TIMEOUT).join();
    }
}

package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.gateway.http.WebOrigin;

class AllowedOriginsTest {
    private static final String PAGE = "http://localhost:3000";
    private static final String ALLOW = "Access-Control-Allow-Origin";
    private static final String CALL = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_one\"}";

    private final Gateway gateway = FakeServices.start(
            (method, _) -> TextNode.valueOf(method),
            Optional.of("secret"),
            Set.of(new WebOrigin(PAGE), new WebOrigin("https://app.example"), new WebOrigin("frame")),
            "backing off");
    private final HttpClient http = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        http.shutdownNow();
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {PAGE, "https://app.example", "frame", "Frame"})
    void aNamedOriginPassesThePreflightAndCalls(String origin) throws Exception {
        HttpResponse<String> preflight = send("OPTIONS", "/secret", origin, "application/json");
        HttpResponse<String> call = send("POST", "/secret", origin, "application/json");

        assertThat(preflight.statusCode()).isEqualTo(204);
        assertThat(preflight.headers().firstValue("Access-Control-Allow-Methods"))
                .contains("POST");
        assertThat(preflight.headers().firstValue("Access-Control-Allow-Private-Network"))
                .contains("true");
        assertThat(List.of(preflight, call)).allSatisfy(response -> {
            assertThat(response.headers().allValues(ALLOW)).containsExactly(origin);
            assertThat(response.headers().allValues("Vary")).containsExactly("Origin");
        });
        assertThat(call.body()).contains("\"result\":\"eth_one\"");
        webSocket(origin).get().abort();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://localhost:3001",
                "http://localhost:30000",
                "https://localhost:3000",
                "http://127.0.0.1:3000",
                "http://app.example",
                "https://app.example.other.example",
                "https://sub.app.example",
                "http://frame",
                "frames",
                "null"
            })
    void anyOtherOriginIsRefusedAndHearsOfTheFlag(String origin) throws Exception {
        for (String method : List.of("OPTIONS", "POST")) {
            HttpResponse<String> response = send(method, "/secret", origin, "application/json");

            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.headers().firstValue(ALLOW)).isEmpty();
            assertThat(response.body()).contains("--allow-origin");
        }
        assertThatThrownBy(() -> webSocket(origin).get()).hasCauseInstanceOf(WebSocketHandshakeException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /secret, text/plain, 403",
        "GET, /secret/metrics, text/plain, 403",
        "GET, /readyz, text/plain, 403",
        "POST, /secret, application/x-www-form-urlencoded, 415",
        "POST, /, application/json, 403",
        "OPTIONS, /, application/json, 403"
    })
    void aNamedOriginGetsNeitherPagesNorTheButtonAndNeedsTheSecret(String method, String path, String type, int status)
            throws Exception {
        assertThat(send(method, path, PAGE, type).statusCode()).isEqualTo(status);

        assertThat(http.send(
                                HttpRequest.newBuilder(gateway.dashboardUrl()).build(),
                                HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("Resume now");
    }

    @Test
    void aNamedOriginMustStillAddressThisMachine() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            socket.getOutputStream()
                    .write("OPTIONS /secret HTTP/1.1\r\nHost: app.example\r\nOrigin: https://app.example\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 403");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP://LocalHost:3000/, http://localhost:3000",
        "https://app.example:443, https://app.example",
        "http://app.example:80/, http://app.example",
        "http://app.example:443, http://app.example:443",
        "http://[::1]:5173, http://[::1]:5173"
    })
    void anOriginIsKeptAsBrowsersWriteIt(String given, String kept) {
        assertThat(new WebOrigin(given).text()).isEqualTo(kept);
    }

    @ParameterizedTest
    @CsvSource({
        "*, other sites",
        "https://*.example, other sites",
        "NULL, other sites",
        "https://app.example/wallet, no path",
        "https://app.example?a, no path",
        "https://me@app.example, no path",
        "localhost, needs http://",
        "app.example, needs http://",
        "localhost:3000, needs http://",
        "file:///page.html, needs http://",
        "http://localhost:70000, needs http://",
        "'', needs http://",
        "http://a b, not a URL"
    })
    void whatIsNoOriginIsRefused(String given, String why) {
        assertThatThrownBy(() -> new WebOrigin(given)).hasMessageContainingAll("--allow-origin", why, PAGE);
    }

    private HttpResponse<String> send(String method, String path, String origin, String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(gateway.url().resolve(path))
                .headers("Origin", origin, "Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(method.equals("POST") ? CALL : ""))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<WebSocket> webSocket(String origin) {
        return http.newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create("ws://127.0.0.1:" + gateway.port() + "/secret"), new WebSocket.Listener() {});
    }
}

package org.morphogen.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.transport.Endpoint;

class MonitoringServerTest {
    private static final Endpoint ANY_PORT = new Endpoint("127.0.0.1", 0);

    private final ProcessMetrics metrics = new ProcessMetrics(Path.of(""));
    private volatile List<String> wrong = List.of();

    @Test
    void servesTheRegistry() throws Exception {
        metrics.registry().counter("morphogen.test.things").increment(3);
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            HttpResponse<String> answer = ask(endpoint, "GET", "/metrics");

            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.headers().firstValue("Content-Type"))
                    .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
            assertThat(answer.body()).contains("morphogen_test_things_total 3.0");
        }
    }

    @Test
    @Tag("slow")
    void halfARequestHoldsUpNoOther() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT);
                Socket half = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
            half.getOutputStream().write("GET /metrics HT".getBytes(StandardCharsets.US_ASCII));

            assertThat(ask(endpoint, "GET", "/metrics").statusCode()).isEqualTo(200);
            assertThat(half.getInputStream().read())
                    .as("the end of the half request's connection")
                    .isEqualTo(-1);
        }
    }

    @Test
    void refusesOtherPathsAndMethods() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            assertThat(ask(endpoint, "GET", "/").body()).isEqualTo("own");
            assertThat(ask(endpoint, "GET", "/metrics/more").statusCode()).isEqualTo(404);
            assertThat(ask(endpoint, "DELETE", "/metrics").statusCode()).isEqualTo(405);
        }
    }

    @Test
    void saysThatAPortIsTaken() {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            Endpoint taken = new Endpoint("127.0.0.1", endpoint.port());
            assertThatThrownBy(() -> open(taken))
                    .hasMessageContaining("httpListen")
                    .hasMessageContaining(taken.toString());
        }
    }

    @Test
    void saysWhetherTheProcessIsWell() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            assertThat(ask(endpoint, "GET", "/readyz").body()).isEqualTo("{\"status\":\"ready\"}\n");
            wrong = List.of("no \"disk\"");
            HttpResponse<String> notReady = ask(endpoint, "GET", "/readyz");
            assertThat(notReady.statusCode()).isEqualTo(503);
            assertThat(notReady.body()).isEqualTo("{\"status\":\"not ready\",\"reasons\":[\"no \\\"disk\\\"\"]}\n");
            assertThat(ask(endpoint, "GET", "/livez").statusCode()).isEqualTo(200);
            assertThat(ask(endpoint, "GET", "/startupz").statusCode()).isEqualTo(200);
        }
    }

    /** A web page can be given a name that leads here; the browser then names it as the host. */
    @Test
    void webPagesOfOtherNamesSeeNothing() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            assertThat(statusLine(endpoint, "evil.example")).contains("403");
            assertThat(statusLine(endpoint, "own.example:9100")).contains("200");
            assertThat(statusLine(endpoint, "10.0.0.1:9100")).contains("200");
        }
    }

    @Test
    void programsMayUseAnyNameButWebPagesMayNot() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            for (String path : List.of("/metrics", "/readyz")) {
                assertThat(statusLine(endpoint, path, "evil.example\r\nAccept-Language: *"))
                        .startsWith("HTTP/1.1 403");
                assertThat(statusLine(endpoint, path, "localhost\r\nAccept-Language: en"))
                        .startsWith("HTTP/1.1 200");
                assertThat(statusLine(endpoint, path, "node.internal")).startsWith("HTTP/1.1 200");
                assertThat(statusLine(endpoint, path, "node.internal\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors"))
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    private static String statusLine(MonitoringServer endpoint, String host) throws IOException {
        return statusLine(endpoint, "/", host);
    }

    private static String statusLine(MonitoringServer endpoint, String path, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void everyProcessTellsOfItsMemoryAndDisk() throws Exception {
        try (MonitoringServer endpoint = open(ANY_PORT)) {
            assertThat(ask(endpoint, "GET", "/metrics").body())
                    .contains("jvm_memory_used_bytes{area=\"heap\"", "disk_free_bytes{", "process_files_open_files");
        }
    }

    private MonitoringServer open(Endpoint listen) {
        return MonitoringServer.open(
                listen,
                "own.example",
                metrics,
                new Health(List::of, () -> wrong),
                Map.of("/", () -> MonitoringPage.html("own")));
    }

    private static HttpResponse<String> ask(MonitoringServer endpoint, String method, String path)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + path))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}

package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Seeds;

/** Sends a gateway thousands of requests that it must refuse, while a good wallet gets all of its answers. */
@Tag("slow")
class HostileWalletsTest {
    private static final int REQUESTS = 10_000;
    private static final int SENDERS = 8;
    private static final int SLOW = 50;
    private static final String CALL = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_one\",\"params\":[]}";

    private final long seed = Seeds.seed();
    private final Gateway gateway = FakeServices.start((method, _) -> TextNode.valueOf(method), Optional.empty());
    private final HttpClient http = HttpClient.newHttpClient();

    /** A request, and what must come of it: an HTTP status, and a text in the answer. */
    private record Attack(HttpRequest request, int status, String answer) {}

    @AfterEach
    void close() {
        http.close();
        gateway.close();
    }

    @Test
    void eachIsRefusedAndNoneStopsAGoodWallet() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try (ExecutorService senders = Executors.newFixedThreadPool(SENDERS)) {
            for (int i = 0; i < SLOW; i++) {
                slow.add(half("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                        + "Content-Length: 1000\r\n\r\n{"));
            }
            List<Future<?>> all = new ArrayList<>();
            for (int sender = 0; sender < SENDERS; sender++) {
                Random random = new Random(seed + sender);
                all.add(senders.submit(() -> {
                    for (int i = 0; i < REQUESTS / SENDERS; i++) {
                        send(attack(random));
                        send(new Attack(post(CALL), 200, "eth_one"));
                    }
                    return null;
                }));
            }
            for (Future<?> sender : all) {
                sender.get();
            }
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    private Socket half(String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private void send(Attack attack) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(attack.request(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("-Dmorphogen.seed=%d: %s", seed, attack.request().headers())
                .isEqualTo(attack.status());
        assertThat(response.body()).as("-Dmorphogen.seed=%d", seed).contains(attack.answer());
    }

    private Attack attack(Random random) {
        return switch (random.nextInt(8)) {
            case 0 ->
                new Attack(
                        request(CALL)
                                .setHeader("Origin", "https://page" + random.nextInt())
                                .build(),
                        403,
                        "");
            case 1 ->
                new Attack(request(CALL).setHeader("Content-Type", "text/plain").build(), 415, "");
            case 2 -> new Attack(request(CALL).method("PUT", body(CALL)).build(), 405, "");
            case 3 ->
                new Attack(
                        HttpRequest.newBuilder(gateway.url().resolve("/" + random.nextInt()))
                                .build(),
                        404,
                        "");
            case 4 -> new Attack(post("[".repeat(1 + random.nextInt(20_000))), 200, "-32700");
            case 5 -> new Attack(post(CALL.substring(0, random.nextInt(1, CALL.length()))), 200, "-32700");
            case 6 ->
                new Attack(post("[" + (CALL + ",").repeat(1000 + random.nextInt(500)) + CALL + "]"), 200, "-32600");
            default -> {
                byte[] bytes = new byte[1 + random.nextInt(5_000)];
                random.nextBytes(bytes);
                // A digit alone would be JSON.
                bytes[0] = '}';
                yield new Attack(
                        request("")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(bytes))
                                .build(),
                        200,
                        "-32700");
            }
        };
    }

    private HttpRequest post(String body) {
        return request(body).build();
    }

    private HttpRequest.Builder request(String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port()))
                .setHeader("Content-Type", "application/json")
                .POST(body(body));
    }

    private static HttpRequest.BodyPublisher body(String text) {
        return HttpRequest.BodyPublishers.ofString(text);
    }
}

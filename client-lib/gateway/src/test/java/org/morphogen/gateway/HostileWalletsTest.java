package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpTester;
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
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String POST = "POST / HTTP/1.1\r\n";
    private static final String CALL = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_one\",\"params\":[]}";

    private final long seed = Seeds.seed();
    private final Gateway gateway = FakeServices.start((method, _) -> TextNode.valueOf(method), Optional.empty());

    /** A request, and what must come of it: an HTTP status, and a text in the answer. */
    private record Attack(String head, String body, int status, String answer) {}

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void eachIsRefusedAndNoneStopsAGoodWallet() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try (ExecutorService senders = Executors.newFixedThreadPool(SENDERS)) {
            for (int i = 0; i < SLOW; i++) {
                slow.add(connect());
                write(slow.getLast(), POST + JSON, 1000, "{");
            }
            List<Future<?>> all = new ArrayList<>();
            for (int sender = 0; sender < SENDERS; sender++) {
                Random random = new Random(seed + sender);
                all.add(senders.submit(() -> {
                    try (Sender wallet = new Sender()) {
                        for (int i = 0; i < REQUESTS / SENDERS; i++) {
                            wallet.send(attack(random));
                            wallet.send(call(CALL, "eth_one"));
                        }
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

    private static Attack attack(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> new Attack(POST + JSON + "Origin: https://page" + random.nextInt() + "\r\n", CALL, 403, "");
            case 1 -> new Attack(POST + "Content-Type: text/plain\r\n", CALL, 415, "");
            case 2 -> new Attack("PUT / HTTP/1.1\r\n" + JSON, CALL, 405, "");
            case 3 -> new Attack("GET /" + random.nextInt() + " HTTP/1.1\r\n", "", 404, "");
            case 4 -> call("[".repeat(1 + random.nextInt(20_000)), "-32700");
            case 5 -> call(CALL.substring(0, random.nextInt(1, CALL.length())), "-32700");
            case 6 -> call("[" + (CALL + ",").repeat(1000 + random.nextInt(500)) + CALL + "]", "-32600");
            default -> {
                byte[] bytes = new byte[1 + random.nextInt(5_000)];
                random.nextBytes(bytes);
                // A digit alone would be JSON.
                bytes[0] = '}';
                yield call(new String(bytes, StandardCharsets.ISO_8859_1), "-32700");
            }
        };
    }

    private static Attack call(String body, String answer) {
        return new Attack(POST + JSON, body, 200, answer);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** Writes the body apart from the headers, so that a refusal can meet a request that is still arriving. */
    private static void write(Socket socket, String head, int length, String body) throws IOException {
        String headers = head + "Host: localhost\r\nContent-Length: " + length + "\r\n\r\n";
        socket.getOutputStream().write(headers.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().write(body.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Reuses its connection until a response says to close it. Java 25's HttpClient cannot do this job: its pool
     * occasionally takes a response on a reused connection for stray data, and drops it (JDK-8357639).
     */
    private final class Sender implements AutoCloseable {
        private Socket socket;

        Sender() throws IOException {
            socket = connect();
        }

        void send(Attack attack) throws IOException {
            write(socket, attack.head(), attack.body().length(), attack.body());
            HttpTester.Response response = HttpTester.parseResponse(socket.getInputStream());
            String context = "-Dmorphogen.seed=" + seed + ": " + attack.head();
            assertThat(response).as(context).isNotNull();
            assertThat(response.isEarlyEOF()).as(context).isFalse();
            assertThat(response.getStatus()).as(context).isEqualTo(attack.status());
            assertThat(response.getContent()).as(context).contains(attack.answer());
            if (response.contains(HttpHeader.CONNECTION, "close")) {
                socket.close();
                socket = connect();
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}

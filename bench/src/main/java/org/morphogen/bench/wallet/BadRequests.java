package org.morphogen.bench.wallet;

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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A program that sends a gateway {@value #PER_SECOND} requests a second that must be refused, and keeps {@value #SLOW}
 * requests open that never end.
 */
final class BadRequests implements AutoCloseable {
    static final int PER_SECOND = 100;
    static final int SLOW = 50;
    private static final String CALL = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_chainId\",\"params\":[]}";
    private static final String HALF =
            "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 1000\r\n\r\n{";
    /** Too deep, too many calls, too long, no JSON. */
    private static final List<String> BODIES =
            List.of("[".repeat(20_000), "[" + (CALL + ",").repeat(600) + CALL + "]", " ".repeat(2 << 20), "}");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final List<Socket> slow = new ArrayList<>();
    private final URI gateway;
    private int sent;

    BadRequests(URI gateway) throws IOException {
        this.gateway = gateway;
        for (int i = 0; i < SLOW; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.getPort());
            socket.getOutputStream().write(HALF.getBytes(StandardCharsets.US_ASCII));
            slow.add(socket);
        }
        var ignored = clock.scheduleAtFixedRate(this::send, 0, 1000 / PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private void send() {
        HttpRequest.Builder request = HttpRequest.newBuilder(gateway)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(BODIES.get(sent % BODIES.size())));
        if (sent++ % 2 == 0) {
            request.header("Origin", "https://example.org");
        }
        var ignored = http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
    }

    @Override
    public void close() throws IOException {
        clock.shutdownNow();
        http.shutdownNow();
        for (Socket socket : slow) {
            socket.close();
        }
    }
}

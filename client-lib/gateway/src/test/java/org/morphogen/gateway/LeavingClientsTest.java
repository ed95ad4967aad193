package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call hears that its client has left, whichever way it came. */
class LeavingClientsTest {
    private static final String CALL = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_call\",\"params\":[]}";

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final Gateway gateway = FakeServices.start(
            (method, parameters) -> {
                parameters.cancellation().listen(cancelled::countDown);
                begun.countDown();
                cancelled.await();
                return TextNode.valueOf(method);
            },
            Optional.empty());

    @AfterEach
    void close() {
        cancelled.countDown();
        gateway.close();
    }

    @Test
    void aBatchOverHttp() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            String request = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                    + (CALL.length() + 2) + "\r\n\r\n[" + CALL + "]";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            requireWaitingCall();
        }

        assertThat(cancelled.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aCallOverAWebSocket() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            WebSocket socket = http.newWebSocketBuilder()
                    .buildAsync(URI.create("ws://127.0.0.1:" + gateway.port()), new WebSocket.Listener() {})
                    .join();
            socket.sendText(CALL, true).join();
            requireWaitingCall();
            socket.abort();

            assertThat(cancelled.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    private void requireWaitingCall() throws InterruptedException {
        assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(cancelled.getCount()).isOne();
    }
}

package org.morphogen.coordinator.feed.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** Asks a node that knows headers and code alone. */
class StateLookupTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int NEWEST = 320;

    private final Map<String, String> codes = new ConcurrentHashMap<>();
    private HttpServer server;
    private StateLookup lookup;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        lookup = new StateLookup(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
    }

    @AfterEach
    void stop() {
        lookup.close();
        server.stop(0);
    }

    @Test
    void findsTheBlockThatHasTheRoot() {
        for (long number : new long[] {NEWEST, NEWEST - 1, 137, 0}) {
            assertThat(lookup.blockWith(root(number)).number()).isEqualTo(number);
        }
        assertThatThrownBy(() -> lookup.blockWith(root(NEWEST + 1)))
                .hasMessageContaining(
                        "none of the execution client's blocks from 0 to 320 has the state root " + root(NEWEST + 1))
                .hasMessageContaining("--block-number");
    }

    @Test
    void returnsCodeInTheOrderOfTheHashes() {
        byte[] code = {0x60, 0x01};
        Bytes32 known = Keccak256.of(code);
        Bytes32 unknown = Bytes32.parse("ab".repeat(32));
        codes.put("0x63" + known.hex(), "0x" + HexFormat.of().formatHex(code));

        assertThat(lookup.code(List.of(unknown, known))).containsExactly(new byte[0], code);
        assertThat(lookup.code(Collections.nCopies(100, known))).hasSize(100).containsOnly(code);
    }

    private static Bytes32 root(long number) {
        return Keccak256.of(("root " + number).getBytes(StandardCharsets.US_ASCII));
    }

    private void handle(HttpExchange exchange) throws IOException {
        JsonNode body = JSON.readTree(exchange.getRequestBody());
        if (body.size() > RpcCall.MAX_BATCH_CALLS) {
            // So does a geth with the batch limit that the manual advises.
            body = JSON.createArrayNode().add(body.get(0));
        }
        String reply = body.isArray()
                ? StreamSupport.stream(body.spliterator(), false)
                        .map(this::answer)
                        .collect(Collectors.joining(",", "[", "]"))
                : answer(body);
        byte[] bytes = reply.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private String answer(JsonNode call) {
        String parameter = call.at("/params/0").asText();
        String result = call.at("/method").asText().equals("debug_dbGet")
                ? codes.containsKey(parameter) ? "\"" + codes.get(parameter) + "\"" : "null"
                : header(parameter.equals("latest") ? NEWEST : Long.decode(parameter));
        return "{\"jsonrpc\":\"2.0\",\"id\":" + call.at("/id") + ",\"result\":" + result + "}";
    }

    private static String header(long number) {
        return ("{\"number\":\"0x%x\",\"hash\":\"%s\",\"parentHash\":\"%s\",\"stateRoot\":\"%s\",\"timestamp\":\"0x1\","
                        + "\"transactions\":[]}")
                .formatted(
                        number,
                        Keccak256.of(new byte[] {(byte) number, (byte) (number >> 8)}),
                        Bytes32.ZERO,
                        root(number));
    }
}

package org.morphogen.deploy.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Serves the headers of a chain, but no state and no traces: what blocks changed must come from an archive or a file. */
final class PrunedExecutionClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<BlockInfo> blocks;
    private final HttpServer server;
    private volatile int head;

    PrunedExecutionClient(List<BlockInfo> blocks, int head) throws IOException {
        this.blocks = blocks;
        this.head = head;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void advanceTo(int block) {
        head = block;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode request = JSON.readTree(exchange.getRequestBody().readAllBytes());
            String answer = request.isObject()
                    ? answer(request)
                    : request.valueStream().map(this::answer).collect(Collectors.joining(",", "[", "]"));
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private String answer(JsonNode call) {
        String answer = call.get("method").asText().equals("eth_getBlockByNumber")
                ? "\"result\":" + header(call.get("params").get(0).asText())
                : "\"error\":{\"code\":-32000,\"message\":\"historical state is not available\"}";
        return "{\"jsonrpc\":\"2.0\"," + answer + ",\"id\":" + call.get("id") + "}";
    }

    private String header(String tag) {
        if (tag.equals("safe") || tag.equals("finalized")) {
            return "null";
        }
        int number = tag.equals("latest") ? head : Integer.decode(tag);
        if (number > head) {
            return "null";
        }
        BlockInfo block = blocks.get(number);
        Bytes32 parent = number == 0 ? Bytes32.ZERO : blocks.get(number - 1).hash();
        return """
                {"number":"0x%x","hash":"%s","parentHash":"%s","stateRoot":"%s","timestamp":"0x%x","transactions":["%2$s"]}""".formatted(number, block.hash(), parent, block.stateRoot(), 12 * number);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

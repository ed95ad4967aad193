package org.morphogen.deploy.chain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.morphogen.row.BasicAccount;

/**
 * Serves a generated chain over JSON-RPC, with only the methods that coordinators call. Like a node that is no archive
 * node, it traces only the newest blocks.
 */
final class GeneratedChainServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** How many blocks an ordinary execution client traces. */
    static final int TRACEABLE_BLOCKS = 128;

    private static final String EMPTY_WORD = "\"result\":\"0x" + "0".repeat(64) + "\"";
    private static final String NOT_FOUND = "\"error\":{\"code\":-32001,\"message\":\"Resource not found\"}";

    static {
        // Otherwise each answer waits 40 ms for an acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final GeneratedChain chain;
    private final HttpServer server;
    private final AtomicLong traced = new AtomicLong();
    private volatile boolean away;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    GeneratedChainServer(GeneratedChain chain) throws IOException {
        this.chain = chain;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** While it is away, it hangs up on every call. */
    void away(boolean isAway) {
        away = isAway;
    }

    /** Returns the newest block that somebody has had traced. */
    long traced() {
        return traced.get();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (away) {
                return;
            }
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
        String subject = call.get("params").path(0).asText();
        String answer = switch (call.get("method").asText()) {
            case "eth_getBlockByNumber" ->
                "\"result\":"
                        + chain.block(subject).map(GeneratedChainServer::head).orElse("null");
            case "debug_traceBlockByHash" ->
                chain.block(subject)
                        .filter(this::isTraceable)
                        .map(found -> "\"result\":"
                                + (call.toString().contains("callTracer") ? "[{\"type\":\"CALL\"}]" : trace(found)))
                        .orElse(NOT_FOUND);
            // No account of the chain has storage.
            case "eth_getStorageAt" -> EMPTY_WORD;
            default -> "\"error\":{\"code\":-32601,\"message\":\"Method not found\"}";
        };
        return "{\"jsonrpc\":\"2.0\"," + answer + ",\"id\":" + call.get("id") + "}";
    }

    private boolean isTraceable(GeneratedChain.Block block) {
        long number = block.info().number();
        boolean traceable = chain.last().info().number() - number < TRACEABLE_BLOCKS;
        traced.accumulateAndGet(traceable ? number : 0, Math::max);
        return traceable;
    }

    private static String head(GeneratedChain.Block block) {
        return "{\"number\":\"0x%x\",\"hash\":\"%s\",\"parentHash\":\"%s\",\"stateRoot\":\"%s\",\"timestamp\":\"0x%x\",\"transactions\":[\"%s\"]}"
                .formatted(
                        block.info().number(),
                        block.info().hash(),
                        block.parentHash(),
                        block.info().stateRoot(),
                        System.currentTimeMillis() / 1000,
                        block.info().hash());
    }

    /** Returns the trace of the block's only transaction, which makes all changes and has the block's hash. */
    private static String trace(GeneratedChain.Block block) {
        StringBuilder post = new StringBuilder();
        block.changes()
                .forEach((address, value) -> value.ifPresentOrElse(
                        after -> entry(post, address, after(after)),
                        () -> entry(post, address, "{\"balance\":\"0x0\"}")));
        return "[{\"txHash\":\"" + block.info().hash() + "\",\"result\":{\"pre\":{},\"post\":{" + post + "}}}]";
    }

    private static void entry(StringBuilder side, String address, String value) {
        side.append(side.isEmpty() ? "\"" : ",\"").append(address).append("\":").append(value);
    }

    private static String after(BasicAccount value) {
        return "{\"balance\":\"0x" + value.balance().toString(16) + "\",\"nonce\":" + value.nonce() + "}";
    }
}

package org.morphogen.bench.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.morphogen.bench.follow.GeneratedChain.Block;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** A simulated execution client: a JSON-RPC server on loopback that serves made blocks. Thread-safe. */
final class SimulatedEthereumNode implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int STORAGE_CALLS = 23;

    private final HttpServer server;
    private final List<Block> blocks = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, Block> byHash = new ConcurrentHashMap<>();

    private final Map<BlockInfo, GeneratedBody> bodies = new ConcurrentHashMap<>();

    /** Starts the server with the first block of a chain. */
    SimulatedEthereumNode(Block first) throws IOException {
        publish(first);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    /** Returns the server's address. */
    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Makes a block the newest one of the chain; returns its number. */
    long publish(Block block) {
        byHash.put(block.info().hash().toString(), block);
        blocks.add(block);
        return block.info().number();
    }

    /** Supplies a block's body and receipts from now on. Without any, the node lacks the methods for them. */
    void supply(Block block) {
        bodies.put(block.info(), GeneratedBody.of(block));
    }

    /** Returns the JSON-RPC requests that a coordinator sends to fetch the newest block. */
    List<String> requests() {
        Block newest = blocks.getLast();
        String storage = call("eth_getStorageAt", "0x0");
        return List.of(
                call("eth_getBlockByNumber", newest.header().get("number").asText()),
                call("debug_traceBlockByHash", newest.info().hash().toString()),
                "[" + String.join(",", Collections.nCopies(STORAGE_CALLS, storage)) + "]");
    }

    private static String call(String method, String block) {
        return "{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"" + method + "\",\"params\":[\"" + block + "\",false]}";
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode request = JSON.readTree(exchange.getRequestBody());
            JsonNode reply;
            if (request.isArray()) {
                ArrayNode replies = JSON.createArrayNode();
                request.forEach(call -> replies.add(reply(call)));
                reply = replies;
            } else {
                reply = reply(request);
            }
            byte[] body = JSON.writeValueAsBytes(reply);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private ObjectNode reply(JsonNode call) {
        ObjectNode reply = JSON.createObjectNode().put("jsonrpc", "2.0");
        reply.set("id", call.get("id"));
        String block = call.at("/params/0").asText();
        switch (call.get("method").asText()) {
            case "eth_getBlockByNumber" ->
                reply.set("result", numbered(block).<JsonNode>map(Block::header).orElse(JSON.nullNode()));
            case "debug_getRawBlockAccessList" ->
                reply.put(
                        "result", "0x" + numbered(block).map(Block::accessList).orElse(""));
            case String method
            when method.equals("debug_getRawBlock") && !bodies.isEmpty() ->
                reply.put(
                        "result",
                        body(numbered(block)).map(GeneratedBody::block).orElse("0x"));
            case String method
            when method.equals("debug_getRawReceipts") && !bodies.isEmpty() ->
                body(numbered(block))
                        .map(GeneratedBody::receipts)
                        .orElse(List.of())
                        .forEach(reply.putArray("result")::add);
            // Its diffs hide no creation.
            case String _ when call.at("/params/1/tracer").asText().equals("callTracer") -> reply.putArray("result");
            case "debug_traceBlockByHash" ->
                reply.set(
                        "result",
                        hashed(block)
                                .<JsonNode>map(found -> reply.rawValueNode(
                                        new RawValue(found.trace().get())))
                                .orElse(JSON.nullNode()));
            // The chain has none of the contracts that system calls write to.
            case "eth_getStorageAt" -> reply.put("result", Bytes32.ZERO.toString());
            default -> reply.putObject("error").put("code", -32601).put("message", "unknown method");
        }
        return reply;
    }

    private Optional<GeneratedBody> body(Optional<Block> block) {
        return block.map(found -> bodies.get(found.info()));
    }

    private Optional<Block> numbered(String number) {
        if (number.equals("latest")) {
            return Optional.of(blocks.getLast());
        }
        if (!number.startsWith("0x")) {
            return Optional.empty();
        }
        long index = Long.decode(number) - blocks.getFirst().info().number();
        return index >= 0 && index < blocks.size() ? Optional.of(blocks.get((int) index)) : Optional.empty();
    }

    private Optional<Block> hashed(String hash) {
        return Optional.ofNullable(byHash.get(hash));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

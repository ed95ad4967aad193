package org.morphogen.deploy.chain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.row.BasicAccount;

/**
 * Serves a generated chain over JSON-RPC, with only the methods that coordinators call. Like a node that is no archive
 * node, it traces only the newest blocks.
 */
final class GeneratedChainServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** How many blocks an ordinary execution client traces. */
    static final int TRACEABLE_BLOCKS = 128;

    private static final String EMPTY_WORD = "\"0x" + "0".repeat(64) + "\"";

    private final GeneratedChain chain;
    private final JsonRpcServer server;
    private final AtomicLong traced = new AtomicLong();

    GeneratedChainServer(GeneratedChain chain) throws IOException {
        this.chain = chain;
        server = new JsonRpcServer(this::answer);
    }

    String url() {
        return server.url().toString();
    }

    /** While it is away, it hangs up on every call. */
    void away(boolean isAway) {
        server.hangUp(isAway);
    }

    /** Returns the newest block that somebody has had traced. */
    long traced() {
        return traced.get();
    }

    @Override
    public void close() {
        server.close();
    }

    private Optional<JsonNode> answer(String method, JsonNode params) throws IOException {
        String subject = params.path(0).asText();
        String result = switch (method) {
            case "eth_getBlockByNumber" ->
                chain.block(subject).map(GeneratedChainServer::head).orElse("null");
            case "debug_traceBlockByHash" ->
                chain.block(subject)
                        .filter(this::isTraceable)
                        .map(found -> params.toString().contains("callTracer") ? "[{\"type\":\"CALL\"}]" : trace(found))
                        .orElseThrow(() -> new IOException("Resource not found"));
            // No account of the chain has storage.
            case "eth_getStorageAt" -> EMPTY_WORD;
            default -> null;
        };
        return result == null ? Optional.empty() : Optional.of(JSON.readTree(result));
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

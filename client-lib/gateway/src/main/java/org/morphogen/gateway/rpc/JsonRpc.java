package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers requests of JSON-RPC 2.0, single ones and batches. Thread-safe. */
public final class JsonRpc {
    private static final Logger LOG = LoggerFactory.getLogger(JsonRpc.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_BATCH_CALLS = 100;
    private static final int MAX_ANSWER_BYTES = 4 << 20;
    private static final Duration MAX_TIME = Duration.ofMinutes(1);

    /** The methods that may wait for a wave. */
    private static final Set<String> STATE_METHODS = Set.of(
            "eth_getBalance",
            "eth_getTransactionCount",
            "eth_getCode",
            "eth_getStorageAt",
            "eth_getStorageValues",
            "eth_getProof",
            "eth_call",
            "eth_estimateGas",
            "eth_createAccessList");

    private final RpcMethods methods;

    public JsonRpc(RpcMethods methods) {
        this.methods = methods;
    }

    public RpcMethods methods() {
        return methods;
    }

    /** Returns the answer to a request; empty for one that wants none. */
    public Optional<byte[]> answer(byte[] request) throws InterruptedException, JsonProcessingException {
        Optional<JsonNode> calls = parse(request);
        if (calls.isEmpty()) {
            return Optional.of(error(RpcError.unreadable()));
        }
        return calls.get().isArray() ? batch(calls.get()) : one(calls.get());
    }

    private static Optional<JsonNode> parse(byte[] request) {
        try {
            return Optional.ofNullable(JSON.readTree(request)).filter(node -> !node.isMissingNode());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads of state wait together; all other calls are answered one after the other. Those that come after too long a time, or
     * too long answers, get an error. The latter are asked all the same, because the length of answers depends on what was
     * found.
     */
    private Optional<byte[]> batch(JsonNode calls) throws InterruptedException, JsonProcessingException {
        if (calls.isEmpty() || calls.size() > MAX_BATCH_CALLS) {
            return Optional.of(error(RpcError.noRequest("A batch has 1 to " + MAX_BATCH_CALLS + " calls.")));
        }
        long begin = System.nanoTime();
        ByteArrayOutputStream answers = new ByteArrayOutputStream();
        Map<Integer, FutureTask<Optional<byte[]>>> begun = new HashMap<>();
        for (int i = 0; i < calls.size(); i++) {
            JsonNode call = calls.get(i);
            boolean late = System.nanoTime() - begin > MAX_TIME.toNanos();
            if (!late && (i == 0 || isSending(calls.get(i - 1)))) {
                beginReads(calls, i, begun);
            }
            FutureTask<Optional<byte[]>> read = begun.remove(i);
            Optional<byte[]> answer = read != null ? await(read) : late ? tooMuch(call) : one(call);
            Optional<byte[]> kept = answers.size() > MAX_ANSWER_BYTES ? tooMuch(call) : answer;
            kept.ifPresent(bytes -> {
                answers.write(answers.size() == 0 ? '[' : ',');
                answers.writeBytes(bytes);
            });
        }
        answers.write(']');
        return answers.size() > 1 ? Optional.of(answers.toByteArray()) : Optional.empty();
    }

    /** Begins the reads up to the next transaction, after which the pending nonce is another. */
    private void beginReads(JsonNode calls, int first, Map<Integer, FutureTask<Optional<byte[]>>> begun) {
        for (int i = first; i < calls.size() && !isSending(calls.get(i)); i++) {
            JsonNode call = calls.get(i);
            if (STATE_METHODS.contains(call.path("method").asText())) {
                FutureTask<Optional<byte[]>> read = new FutureTask<>(() -> one(call));
                begun.put(i, read);
                Thread.ofVirtual().name("batch-read").start(read);
            }
        }
    }

    private static boolean isSending(JsonNode call) {
        return call.path("method").asText().equals("eth_sendRawTransaction");
    }

    private static Optional<byte[]> await(FutureTask<Optional<byte[]>> read) throws InterruptedException {
        try {
            return read.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a read of a batch broke off", e);
        }
    }

    private static Optional<byte[]> tooMuch(JsonNode call) throws JsonProcessingException {
        ObjectNode reply = failed(
                reply(id(call)), RpcError.failed("The batch takes too long, or its answers do. Send fewer calls."));
        return call.has("id") ? Optional.of(JSON.writeValueAsBytes(reply)) : Optional.empty();
    }

    private Optional<byte[]> one(JsonNode call) throws InterruptedException, JsonProcessingException {
        ObjectNode reply = reply(id(call));
        if (!call.path("method").isTextual()) {
            return Optional.of(
                    JSON.writeValueAsBytes(failed(reply, RpcError.noRequest("A call is an object with a method."))));
        }
        try {
            reply.set("result", methods.answer(call.path("method").asText(), new Parameters(call.path("params"))));
        } catch (RpcError e) {
            failed(reply, e);
        } catch (MorphogenException e) {
            failed(reply, RpcError.failed(e.explain()));
        } catch (RuntimeException e) {
            // The exception's text may hold what was asked for.
            LOG.error("A call failed with {} at {}", e.getClass().getName(), List.of(e.getStackTrace()));
            failed(reply, RpcError.failed("The gateway failed; its log says where."));
        }
        return call.has("id") ? Optional.of(JSON.writeValueAsBytes(reply)) : Optional.empty();
    }

    private static byte[] error(RpcError error) throws JsonProcessingException {
        return JSON.writeValueAsBytes(failed(reply(JSON.nullNode()), error));
    }

    private static JsonNode id(JsonNode call) {
        return call.path("id").isValueNode() ? call.path("id") : JSON.nullNode();
    }

    private static ObjectNode reply(JsonNode id) {
        ObjectNode reply = JSON.createObjectNode().put("jsonrpc", "2.0");
        reply.set("id", id);
        return reply;
    }

    private static ObjectNode failed(ObjectNode reply, RpcError error) {
        ObjectNode told = reply.putObject("error").put("code", error.code()).put("message", error.text());
        error.data().ifPresent(data -> told.set("data", data));
        return reply;
    }
}

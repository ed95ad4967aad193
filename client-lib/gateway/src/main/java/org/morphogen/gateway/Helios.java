package org.morphogen.gateway;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.failure.FailureReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unmodified light client Helios in a process of its own. It runs contracts on this machine, and asks a node for
 * proofs of the state that they read, usually the gateway. Thread-safe.
 */
public final class Helios implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Helios.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<Long, String> NETWORKS = Map.of(1L, "mainnet", 11155111L, "sepolia", 560048L, "hoodi");
    /** The call whose answer says that Helios knows the newest block. */
    private static final long SYNCED = 0;

    private static final Duration PATIENCE = Duration.ofSeconds(50);

    private final Process process;
    private final PrintStream calls;
    private final Map<Long, CompletableFuture<JsonNode>> open = new ConcurrentHashMap<>();
    private final CompletableFuture<JsonNode> synced = new CompletableFuture<>();
    private final AtomicLong next = new AtomicLong(SYNCED);

    /** What Helios has said last before it knew the newest block. */
    private volatile String lastWords = "";

    private Helios(Process process) {
        this.process = process;
        this.calls = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        open.put(SYNCED, synced);
        Thread.ofVirtual().name("helios").start(this::read);
    }

    /**
     * Installs Helios in a folder if it is not there, and starts it.
     *
     * @param execution where it asks for proofs
     */
    public static Helios start(HeliosSettings settings, long chainId, Path folder, URI execution) {
        String network = NETWORKS.get(chainId);
        if (network == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--chain-id: Helios does not know chain " + chainId + ". Leave --consensus out.");
        }
        HeliosInstallation.install(folder);
        ObjectNode start = JSON.createObjectNode()
                .put("executionRpc", execution.toString())
                .put("consensusRpc", settings.consensus().toString())
                .put("network", network)
                .put("dbType", "config");
        settings.checkpoint().ifPresent(hash -> start.put("checkpoint", hash.toString()));
        try {
            Helios helios = new Helios(new ProcessBuilder("node", "helios.mjs")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start());
            helios.calls.println(start);
            return helios;
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--consensus: node could not be started: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /** Returns the result of a call. Fails with what Helios says, which may hold what the caller has sent. */
    public JsonNode call(String method, JsonNode parameters) throws InterruptedException {
        await(synced, "Helios does not know the newest block yet. Ask again in a minute. " + lastWords);
        long id = next.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        open.put(id, answer);
        if (!process.isAlive()) {
            fail(ended());
        }
        ObjectNode call = JSON.createObjectNode().put("id", id).put("method", method);
        call.set("params", parameters);
        calls.println(call);
        try {
            return await(answer, "Helios has not answered in time.");
        } finally {
            open.remove(id);
        }
    }

    private static JsonNode await(CompletableFuture<JsonNode> answer, String late) throws InterruptedException {
        try {
            return answer.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw RpcError.failed(late);
        } catch (ExecutionException e) {
            throw RpcError.ofContract(
                    String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()));
        }
    }

    private void read() {
        try (BufferedReader answers = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                if (line.startsWith("{\"id\":")) {
                    take(JSON.readTree(line));
                } else if (!synced.isDone()) {
                    // Later lines may hold what a wallet has asked for.
                    lastWords = line;
                }
            }
        } catch (IOException e) {
            // The exception's text may hold what a wallet has asked for.
            LOG.debug("The output of Helios has ended: {}", e.getClass().getName());
        }
        fail(ended());
    }

    private String ended() {
        return "Helios has ended. Restart the gateway. " + lastWords;
    }

    private void take(JsonNode answer) throws JsonProcessingException {
        CompletableFuture<JsonNode> call = open.get(answer.path("id").asLong());
        if (call == null) {
            return;
        }
        if (answer.has("error")) {
            call.completeExceptionally(new IOException(answer.path("error").asText()));
        } else {
            call.complete(answer.path("result"));
        }
    }

    private void fail(String why) {
        open.values().forEach(call -> call.completeExceptionally(new IOException(why)));
    }

    @Override
    public void close() {
        process.destroy();
    }
}

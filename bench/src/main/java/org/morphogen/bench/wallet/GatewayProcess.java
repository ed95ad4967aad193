package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.morphogen.bench.measure.ProcessMemory;
import org.morphogen.gateway.rpc.Hex;

/** A gateway as users start it, and a wallet's connection to it. Not thread-safe. */
final class GatewayProcess implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern URL = Pattern.compile("RPC URL for wallets: (\\S+)");
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(50);
    /** Longer than the time between two bursts. */
    private static final int QUIET_POLLS = 8;

    private final Process process;
    private final URI url;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /** Starts it, and waits until its EVM runs and it has come to rest. */
    GatewayProcess(Path launcher, Path settings, Path folder) throws IOException, InterruptedException {
        Path log = Files.createDirectories(folder).resolve("gateway.log");
        process = new ProcessBuilder(
                        launcher.toString(),
                        "gateway",
                        "--config=" + settings,
                        "--listen=127.0.0.1:0",
                        "--max-age=0",
                        "--folder=" + folder,
                        "--exit-with=" + ProcessHandle.current().pid())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await("the gateway", () -> URL.matcher(Files.readString(log)).find() || !process.isAlive());
        String printed = Files.readString(log);
        url = URI.create(URL.matcher(printed)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the gateway has ended: " + printed))
                .group(1));
        await("the EVM", () -> !page("/readyz").matches("(?s).*(EVM|no block yet).*"));
    }

    URI url() {
        return url;
    }

    private static void await(String what, Condition condition) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - begin > PATIENCE.toNanos()) {
                throw new IllegalStateException(what + " has not come in time");
            }
            Thread.sleep(POLL);
        }
    }

    private String page(String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(url.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    void awaitBlock(long number) throws IOException, InterruptedException {
        JsonNode request = request(new Portfolio.Ask("eth_blockNumber", List.of(), ""), 0);
        await(
                "block " + number,
                () -> post(request).join().path("result").asText().equals(Hex.of(number)));
    }

    /** Waits until no burst runs. */
    void awaitQuiet() throws IOException, InterruptedException {
        int[] quiet = {0};
        await("the end of the burst", () -> {
            quiet[0] = page("/metrics").contains("morphogen_gateway_asking 0") ? quiet[0] + 1 : 0;
            return quiet[0] == QUIET_POLLS;
        });
    }

    /** Sends requests at once, each by itself or all as a batch. Returns the problem if one fails; throws at a wrong result. */
    Optional<String> ask(List<Portfolio.Ask> asks, boolean isBatch) {
        List<JsonNode> requests = IntStream.range(0, asks.size())
                .mapToObj(i -> request(asks.get(i), i))
                .toList();
        List<JsonNode> replies = isBatch
                ? post(JSON.valueToTree(requests)).join().valueStream().toList()
                : requests.stream().map(this::post).toList().stream()
                        .map(CompletableFuture::join)
                        .toList();
        for (int i = 0; i < asks.size(); i++) {
            if (replies.get(i).has("error")) {
                return Optional.of(replies.get(i).at("/error/message").asText());
            }
            if (!replies.get(i).path("result").asText().startsWith(asks.get(i).result())) {
                throw new IllegalStateException(
                        "the gateway's result of " + asks.get(i).method() + " is not the chain's");
            }
        }
        return Optional.empty();
    }

    private static JsonNode request(Portfolio.Ask ask, int id) {
        return JSON.valueToTree(Map.of("jsonrpc", "2.0", "id", id, "method", ask.method(), "params", ask.parameters()));
    }

    private CompletableFuture<JsonNode> post(JsonNode body) {
        HttpRequest request = HttpRequest.newBuilder(url)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(response -> {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Returns the most memory that the gateway has taken, plus the most that its EVM has. */
    long peakBytes() throws IOException {
        long bytes = ProcessMemory.peak(process.pid());
        for (ProcessHandle child : process.descendants().toList()) {
            bytes += ProcessMemory.peak(child.pid());
        }
        return bytes;
    }

    @Override
    public void close() {
        http.shutdownNow();
        process.destroy();
        process.onExit().join();
    }
}

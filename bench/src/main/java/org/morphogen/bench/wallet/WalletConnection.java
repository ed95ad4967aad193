package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Sends a wallet's requests to a gateway, and checks the results. Thread-safe. */
public final class WalletConnection implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final URI url;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private volatile boolean hasUnanswered;

    public WalletConnection(URI url) {
        this.url = url;
    }

    String page(String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(url.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Sends requests at once, each by itself or all as a batch. Completes with the first problem, never exceptionally. */
    public CompletableFuture<Optional<String>> ask(List<Ask> asks, boolean isBatch, Duration timeout) {
        List<JsonNode> requests = IntStream.range(0, asks.size())
                .mapToObj(id -> request(asks.get(id), id))
                .toList();
        List<CompletableFuture<JsonNode>> sent = isBatch
                ? List.of(post(JSON.valueToTree(requests)))
                : requests.stream().map(this::post).toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(_ -> IntStream.range(0, asks.size())
                        .mapToObj(id -> problem(
                                asks.get(id),
                                isBatch
                                        ? part(sent.getFirst().join(), id)
                                        : sent.get(id).join()))
                        .flatMap(Optional::stream)
                        .findFirst())
                .exceptionally(failure -> Optional.of(giveUp(Throwables.getRootCause(failure), timeout)));
    }

    /** Returns a request's whole reply, and fails if none comes in time. */
    JsonNode reply(String method, List<Object> parameters, Duration timeout) {
        return post(request(new Ask(method, parameters, _ -> true), 0))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns whether a request has had no reply. */
    boolean hasUnanswered() {
        return hasUnanswered;
    }

    private String giveUp(Throwable cause, Duration timeout) {
        hasUnanswered = true;
        return cause instanceof TimeoutException ? "no reply in " + timeout.toSeconds() + " s" : "no reply: " + cause;
    }

    /** A batch that is refused whole has one error for all. */
    private static JsonNode part(JsonNode replies, int id) {
        return replies.isArray() ? replies.path(id) : replies;
    }

    private static Optional<String> problem(Ask ask, JsonNode reply) {
        if (reply.has("error")) {
            return Optional.of(reply.at("/error/message").asText());
        }
        return ask.isRight().test(reply.path("result").asText())
                ? Optional.empty()
                : Optional.of("WRONG RESULT of " + ask.method());
    }

    private static JsonNode request(Ask ask, int id) {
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

    @Override
    public void close() {
        http.shutdownNow();
    }
}

package org.morphogen.gateway.ethereum;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.ByteStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.ethereum.EthereumNodeUrl;
import org.morphogen.server.ethereum.PrintableText;

/** Sends JSON-RPC calls to an Ethereum node. Answers have at most {@value #MAX_BYTES} bytes. Thread-safe. */
public final class EthereumNodeClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long MAX_BYTES = 64 << 20;
    /** Enough for a gateway's whole advice. */
    private static final int MAX_REASON_CHARS = 1000;

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final EthereumNodeUrl url;
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(DEADLINE)
            .build();

    /**
     * Creates a client for the node whose JSON-RPC interface has this address; user and password in it are sent as basic
     * authorization. Fails with SETTINGS_INVALID if that is no http
     * or https URL; the message does not contain it, because it may be secret.
     */
    public EthereumNodeClient(URI url) {
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "An execution client must be named by a URL such as http://127.0.0.1:8545.");
        }
        this.url = EthereumNodeUrl.of(url);
    }

    /** Calls a JSON-RPC method of the node and returns the result; fails with UNAVAILABLE if there is none. */
    public JsonNode call(String method, Object... params) {
        JsonNode reply = reply(method, params);
        if (!reply.has("result")) {
            throw failed(method, reply.path("error").path("message").asText(), null);
        }
        return reply.get("result");
    }

    /** Returns the node's whole reply, with a result or an error; fails with UNAVAILABLE if there is none. */
    public JsonNode reply(String method, Object... params) {
        ObjectNode request = JSON.createObjectNode();
        request.put("jsonrpc", "2.0").put("id", 1).put("method", method).set("params", JSON.valueToTree(params));
        HttpRequest.Builder post = HttpRequest.newBuilder(url.target())
                .header("Content-Type", "application/json")
                .header("Accept-Encoding", "gzip")
                .POST(BodyPublishers.ofString(request.toString()));
        url.authorization().ifPresent(value -> post.header("Authorization", value));
        CompletableFuture<HttpResponse<byte[]>> exchange =
                client.sendAsync(post.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BYTES));
        try {
            // A request's own timeout would end with the headers, not with the body.
            return parse(method, exchange.get(DEADLINE.toSeconds(), TimeUnit.SECONDS));
        } catch (TimeoutException e) {
            throw failed(method, "no answer within " + DEADLINE.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw failed(method, String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(method, "interrupted", e);
        } finally {
            exchange.cancel(true);
        }
    }

    private JsonNode parse(String method, HttpResponse<byte[]> response) {
        String status = "no result, HTTP status " + response.statusCode();
        boolean isCompressed =
                response.headers().firstValue("Content-Encoding").orElse("").equalsIgnoreCase("gzip");
        InputStream bytes = new ByteArrayInputStream(response.body());
        try (InputStream body = isCompressed ? new GZIPInputStream(bytes) : bytes) {
            JsonNode reply = JSON.readTree(ByteStreams.limit(body, MAX_BYTES));
            if (!reply.has("result") && !reply.path("error").has("message")) {
                throw failed(method, status, null);
            }
            return reply;
        } catch (IOException e) {
            throw failed(method, status, e);
        }
    }

    private MorphogenException failed(String method, String why, @Nullable Throwable cause) {
        return FailureReason.UNAVAILABLE
                .because("The execution client at " + url.target().getHost() + " failed at " + method + ": "
                        + PrintableText.of(why, MAX_REASON_CHARS) + ".")
                .causedBy(cause);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}

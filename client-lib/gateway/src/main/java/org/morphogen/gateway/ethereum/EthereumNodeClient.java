package org.morphogen.gateway.ethereum;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.server.ethereum.EthereumNodeHttp;
import org.morphogen.server.ethereum.EthereumNodeUrl;
import org.morphogen.server.ethereum.PrintableText;
import org.morphogen.server.ethereum.ReplyTooLargeException;

/**
 * Sends JSON-RPC calls to an Ethereum node. A reply has at most {@value #MAX_BYTES} bytes, and {@link ReplyMemory} bounds its
 * tree. Thread-safe.
 */
public final class EthereumNodeClient implements Upstream.Node, AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long MAX_BYTES = 64 << 20;
    /** A relay answers with a hash, or with the reason for its refusal. */
    private static final long MAX_RELAY_BYTES = 32 << 10;
    /** Enough for a gateway's whole advice. */
    private static final int MAX_REASON_CHARS = 1000;

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final EthereumNodeUrl url;
    private final EthereumNodeHttp http;

    /**
     * Creates a client for the node whose JSON-RPC interface has this address; user and password in it are sent as basic
     * authorization. Fails with SETTINGS_INVALID if that is no http or https URL; the message does not contain it, because it
     * may be secret.
     */
    public EthereumNodeClient(URI url) {
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "An execution client must be named by a URL such as http://127.0.0.1:8545.");
        }
        this.url = EthereumNodeUrl.of(url);
        this.http = new EthereumNodeHttp(this.url, DEADLINE, EthereumNodeHttp.Encoding.GZIP);
    }

    /** Calls a JSON-RPC method of the node and returns the result; fails with UNAVAILABLE if there is none. */
    @Override
    public JsonNode call(String method, Object... params) {
        return read(Function.identity(), method, params);
    }

    @Override
    public <T> T read(Function<JsonNode, T> reader, String method, Object... params) {
        try (ReplyMemory memory = new ReplyMemory()) {
            JsonNode reply = exchange(memory, method, params);
            if (!reply.has("result")) {
                throw failed(method, reply.path("error").path("message").asText(), null);
            }
            return reader.apply(reply.get("result"));
        }
    }

    /** Returns the node's whole reply, with a result or an error; fails with UNAVAILABLE if there is none. */
    public JsonNode reply(String method, Object... params) {
        try (ReplyMemory memory = new ReplyMemory()) {
            return exchange(memory, method, params);
        }
    }

    private JsonNode exchange(ReplyMemory memory, String method, Object... params) {
        ObjectNode request = JSON.createObjectNode();
        request.put("jsonrpc", "2.0").put("id", 1).put("method", method).set("params", JSON.valueToTree(params));
        long maxBytes = method.equals("eth_sendRawTransaction") ? MAX_RELAY_BYTES : MAX_BYTES;
        try {
            return http.post(request.toString(), maxBytes, (status, body) -> parse(memory, method, status, body));
        } catch (HttpTimeoutException e) {
            throw failed(method, "no answer within " + DEADLINE.toSeconds() + " s", e);
        } catch (ReplyTooLargeException e) {
            throw failed(method, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw failed(method, e.toString(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(method, "interrupted", e);
        }
    }

    /** The parser's exceptions are not kept as causes: they quote the reply, which may quote the request. */
    private JsonNode parse(ReplyMemory memory, String method, int status, InputStream body) throws IOException {
        String noResult = "no result, HTTP status " + status;
        try {
            JsonNode reply = memory.read(body);
            if (!reply.has("result") && !reply.path("error").has("message")) {
                throw failed(method, noResult, null);
            }
            return reply;
        } catch (StreamConstraintsException _) {
            throw failed(method, "the reply is nested too deeply, or has too many values or too long a one", null);
        } catch (JacksonException _) {
            throw failed(method, noResult, null);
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
        http.close();
    }
}

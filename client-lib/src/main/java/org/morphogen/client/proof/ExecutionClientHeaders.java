package org.morphogen.client.proof;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.http.DirectHttp;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.EthereumNodeUrl;
import org.morphogen.transport.http.HttpFailures;
import org.morphogen.transport.http.HttpTransport;

/**
 * Reads state roots from the headers of a trusted execution client, usually the user's own. A request may wait for the
 * execution client to receive a block; requests for other blocks proceed meanwhile. Thread-safe.
 */
public final class ExecutionClientHeaders implements HeaderSource, AutoCloseable {
    /** How long a request may take, unless a constructor says otherwise. */
    public static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(100);
    /** Maximum time that a header request queues behind earlier ones. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final long MAX_BYTES = 4 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ReentrantLock asking = new ReentrantLock();
    private final EthereumNodeUrl url;
    private final EthereumNodeHttp http;
    private final Duration timeout;

    /**
     * Reads headers from the execution client at this JSON-RPC URL, without a proxy. User and password in the URL are
     * sent as basic authorization.
     *
     * @param timeout how long to wait for a block that the execution client does not have yet, since the parties may be
     *     ahead
     */
    public ExecutionClientHeaders(URI url, Duration timeout) {
        this(url, timeout, () -> new DirectHttp(DEFAULT_REQUEST_TIMEOUT), DEFAULT_REQUEST_TIMEOUT);
    }

    /** Does the same over a transport of your own, which {@link #close} closes. */
    public ExecutionClientHeaders(
            URI url, Duration timeout, Supplier<HttpTransport> transport, Duration requestTimeout) {
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "An execution client needs a URL such as http://127.0.0.1:8545.");
        }
        this.url = EthereumNodeUrl.of(url);
        this.http = new EthereumNodeHttp(this.url, requestTimeout, EthereumNodeHttp.Encoding.GZIP, transport.get());
        this.timeout = timeout;
    }

    @Override
    public Optional<Bytes32> stateRoot(long number, Bytes32 hash) {
        long start = System.nanoTime();
        try {
            Optional<BlockInfo> block = ask(number);
            while (block.isEmpty() && System.nanoTime() - start < timeout.toNanos()) {
                Thread.sleep(PAUSE);
                block = ask(number);
            }
            return block.filter(found -> found.hash().equals(hash)).map(BlockInfo::stateRoot);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Interrupted while asking the execution client for a header.");
        }
    }

    private Optional<BlockInfo> ask(long number) throws InterruptedException {
        if (!asking.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw FailureReason.UNAVAILABLE.because(
                    "The execution client does not answer header requests. Check that it is running and reachable.");
        }
        try {
            JsonNode header = headerOf(number);
            return header.isNull() ? Optional.empty() : Optional.of(block(number, header));
        } finally {
            asking.unlock();
        }
    }

    private JsonNode headerOf(long number) throws InterruptedException {
        ObjectNode request = JSON.createObjectNode().put("jsonrpc", "2.0").put("id", 1);
        request.put("method", "eth_getBlockByNumber")
                .putArray("params")
                .add("0x" + Long.toHexString(number))
                .add(false);
        try {
            try {
                return post(request);
            } catch (ConnectException | HttpTimeoutException e) {
                throw e;
            } catch (IOException e) {
                // A server may close an idle connection just as it is used again.
                return post(request);
            }
        } catch (IOException e) {
            throw failed(HttpFailures.describe(e));
        }
    }

    private JsonNode post(JsonNode request) throws IOException, InterruptedException {
        return http.post(request.toString(), MAX_BYTES, (status, body) -> {
            JsonNode reply = status == HttpURLConnection.HTTP_OK ? JSON.readTree(body) : JSON.missingNode();
            if (reply.path("error").has("code")) {
                throw failed(
                        "JSON-RPC error " + reply.path("error").path("code").asInt());
            }
            if (!reply.has("result")) {
                throw failed("no result, HTTP status " + status);
            }
            return reply.path("result");
        });
    }

    private MorphogenException failed(String why) {
        return FailureReason.UNAVAILABLE.because(
                "The execution client at " + url.target().getHost() + " failed at eth_getBlockByNumber: " + why + ".");
    }

    private static BlockInfo block(long number, JsonNode header) {
        try {
            if (Long.decode(header.path("number").asText()) != number) {
                throw new IllegalArgumentException("the header is for a different block");
            }
            return new BlockInfo(
                    number,
                    Bytes32.parse(header.path("hash").asText()),
                    Bytes32.parse(header.path("stateRoot").asText()));
        } catch (IllegalArgumentException | MorphogenException e) {
            throw FailureReason.UNAVAILABLE.because("The execution client sent no usable header of block " + number
                    + ". Check that the URL is its JSON-RPC endpoint.");
        }
    }

    @Override
    public void close() {
        http.close();
    }
}

package org.morphogen.client.proof;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.http.DirectHttp;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.HttpFailures;
import org.morphogen.transport.http.HttpTransport;
import org.morphogen.transport.http.JsonRpcClient;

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

    private static final String METHOD = "eth_getBlockByNumber";
    private static final long MAX_BYTES = 4 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ReentrantLock asking = new ReentrantLock();
    private final JsonRpcClient rpc;
    private final Duration timeout;
    private final boolean isDirect;

    /**
     * Reads headers from the execution client at this JSON-RPC URL. User and password in the URL are sent as basic
     * authorization. The connection is direct, so a client with a proxy accepts it only on loopback.
     *
     * @param timeout how long to wait for a block that the execution client does not have yet, since the parties may be
     *     ahead
     */
    public ExecutionClientHeaders(URI url, Duration timeout) {
        this(url, timeout, () -> new DirectHttp(DEFAULT_REQUEST_TIMEOUT), DEFAULT_REQUEST_TIMEOUT, true);
    }

    /** Does the same over a transport of your own, which {@link #close} closes. */
    public ExecutionClientHeaders(
            URI url, Duration timeout, Supplier<HttpTransport> transport, Duration requestTimeout) {
        this(url, timeout, transport, requestTimeout, false);
    }

    private ExecutionClientHeaders(
            URI url, Duration timeout, Supplier<HttpTransport> transport, Duration requestTimeout, boolean isDirect) {
        this.rpc = new JsonRpcClient(url, requestTimeout, transport);
        this.timeout = timeout;
        this.isDirect = isDirect;
    }

    @Override
    public boolean bypassesProxy() {
        return isDirect && !rpc.isLoopback();
    }

    @Override
    public OptionalLong newestNumber() {
        try {
            return OptionalLong.of(Long.decode(ask("latest").path("number").asText()));
        } catch (NumberFormatException e) {
            throw rpc.failed(METHOD, "its latest block has no number");
        } catch (InterruptedException e) {
            throw interrupted();
        }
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
            throw interrupted();
        }
    }

    private static MorphogenException interrupted() {
        Thread.currentThread().interrupt();
        return FailureReason.UNAVAILABLE.because("Interrupted while asking the execution client for a header.");
    }

    private Optional<BlockInfo> ask(long number) throws InterruptedException {
        JsonNode header = ask(Hex.of(number));
        return header.isNull() ? Optional.empty() : Optional.of(block(number, header));
    }

    private JsonNode ask(String block) throws InterruptedException {
        if (!asking.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw FailureReason.UNAVAILABLE.because(
                    "The execution client does not answer header requests. Check that it is running and reachable.");
        }
        try {
            return headerOf(block);
        } finally {
            asking.unlock();
        }
    }

    private JsonNode headerOf(String block) throws InterruptedException {
        try {
            return rpc.call(METHOD, new Object[] {block, false}, MAX_BYTES, this::result);
        } catch (IOException e) {
            throw rpc.failed(METHOD, HttpFailures.describe(e));
        }
    }

    private JsonNode result(EthereumNodeHttp.Status status, InputStream body) throws IOException {
        JsonNode reply = status.code() == HttpURLConnection.HTTP_OK ? JSON.readTree(body) : JSON.missingNode();
        JsonNode error = reply.path("error");
        if (error.has("code")) {
            throw rpc.failed(METHOD, "JSON-RPC error " + error.path("code").asInt());
        }
        if (!reply.has("result")) {
            throw rpc.failed(METHOD, "no result, HTTP status " + status.code());
        }
        return reply.path("result");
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
        rpc.close();
    }
}

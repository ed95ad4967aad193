package org.morphogen.gateway.ethereum;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Reads state roots from the headers of a trusted execution client, usually the user's own. A request may wait for the
 * execution client to receive a block; requests for other blocks proceed meanwhile. Thread-safe.
 */
public final class NodeHeaders implements HeaderSource, AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(100);
    /** Maximum time that a header request queues behind earlier ones. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final ReentrantLock asking = new ReentrantLock();
    private final EthereumNodeClient node;
    private final Duration timeout;

    /**
     * Reads headers from the execution client at this JSON-RPC URL.
     *
     * @param timeout how long to wait for a block that the execution client does not have yet, since the PIR servers
     *     may be ahead
     */
    public NodeHeaders(URI url, Duration timeout) {
        this(new EthereumNodeClient(url), timeout);
    }

    /** Reads headers through an existing client, which {@link #close} also closes. */
    public NodeHeaders(EthereumNodeClient node, Duration timeout) {
        this.node = node;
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
            throw FailureReason.UNAVAILABLE.because("Interrupted while the execution client was asked for a header.");
        }
    }

    private Optional<BlockInfo> ask(long number) throws InterruptedException {
        if (!asking.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw FailureReason.UNAVAILABLE.because(
                    "The execution client does not answer for headers. Check that it runs and can be reached.");
        }
        try {
            JsonNode header = node.call("eth_getBlockByNumber", "0x" + Long.toHexString(number), false);
            return header.isNull() ? Optional.empty() : Optional.of(block(number, header));
        } finally {
            asking.unlock();
        }
    }

    private static BlockInfo block(long number, JsonNode header) {
        try {
            if (Long.decode(header.path("number").asText()) != number) {
                throw new IllegalArgumentException("the header is of another block");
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
        node.close();
    }
}

package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;

/** The execution client that has blocks and receipts. Nothing that it sends is believed. Thread-safe. */
public final class Upstream {
    private static final int MAX_CONCURRENT = 8;
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Node node;
    private final Duration timeout;
    private final long chainId;
    private final Semaphore free = new Semaphore(MAX_CONCURRENT, true);

    /** Answers JSON-RPC; fails with a MorphogenException. */
    public interface Node {
        JsonNode call(String method, Object... parameters);

        /** Returns what a reader makes of a call's result. A node that bounds memory counts the result until then. */
        default <T> T read(Function<JsonNode, T> reader, String method, Object... parameters) {
            return reader.apply(call(method, parameters));
        }
    }

    /** Something to do for each of several blocks. */
    interface Fetch<T, R> {
        R apply(T block) throws InterruptedException;
    }

    /** @param timeout how long to wait for a block that the parties have first */
    public Upstream(Node node, Duration timeout, long chainId) {
        this.node = node;
        this.timeout = timeout;
        this.chainId = chainId;
    }

    long chainId() {
        return chainId;
    }

    /** Returns a result that the caller must check. */
    public JsonNode call(String method, Object... parameters) throws InterruptedException {
        return read(Function.identity(), method, parameters);
    }

    /** The reader runs within the call's turn, so that no more results are in memory than there are turns. */
    private <T> T read(Function<JsonNode, T> reader, String method, Object... parameters) throws InterruptedException {
        free.acquire();
        try {
            return node.read(reader, method, parameters);
        } catch (MorphogenException e) {
            throw RpcError.failed("--upstream: " + e.getMessage() + " Check that it runs and can be reached.");
        } finally {
            free.release();
        }
    }

    /** Returns what the node says is the header with this number. Only its hash can tell whether it is. */
    Optional<BlockHeader> header(long number) throws InterruptedException {
        return read(HeaderJson::parse, "eth_getBlockByNumber", Hex.of(number), false);
    }

    /** Returns the header with this hash; empty if the node says that there is none. */
    Optional<BlockHeader> header(Bytes32 hash) throws InterruptedException {
        return find(sent -> verified(hash, sent), "eth_getBlockByHash", hash.toString(), false);
    }

    /** Returns the header of a block that the node may get soon. */
    Optional<BlockHeader> awaitHeader(Bytes32 hash) throws InterruptedException {
        return await(sent -> verified(hash, sent), "eth_getBlockByHash", hash.toString(), false);
    }

    private static BlockHeader verified(Bytes32 hash, JsonNode sent) {
        return HeaderJson.parse(sent)
                .filter(header -> header.block().hash().equals(hash))
                .orElseThrow(() -> unusable("a header", "it has another hash than was asked for"));
    }

    VerifiedBlock block(BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        try {
            return await(
                            sent -> new VerifiedBlock(header, sent),
                            "eth_getBlockByHash",
                            header.block().hash().toString(),
                            true)
                    .orElseThrow(() -> lacks(number));
        } catch (IllegalArgumentException | RlpException e) {
            throw unusable("block " + number, String.valueOf(e.getMessage()));
        }
    }

    BlockReceipts receipts(VerifiedBlock block) throws InterruptedException {
        try {
            return await(
                            sent -> new BlockReceipts(block, sent, new BlobPrices(chainId)),
                            "eth_getBlockReceipts",
                            block.hash().toString())
                    .orElseThrow(() -> lacks(block.number()));
        } catch (IllegalArgumentException | RlpException e) {
            throw unusable("the receipts of block " + block.number(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the verified result; empty if it is null. */
    private <T> Optional<T> find(Function<JsonNode, T> verifier, String method, Object... parameters)
            throws InterruptedException {
        return read(sent -> sent.isNull() ? Optional.empty() : Optional.of(verifier.apply(sent)), method, parameters);
    }

    private <T> Optional<T> await(Function<JsonNode, T> verifier, String method, Object... parameters)
            throws InterruptedException {
        for (long left = timeout.dividedBy(PAUSE); ; left--) {
            Optional<T> found = find(verifier, method, parameters);
            if (found.isPresent() || left == 0) {
                return found;
            }
            Thread.sleep(PAUSE);
        }
    }

    static RpcError lacks(long number) {
        return RpcError.failed("--upstream does not have block " + number
                + " of the parties' chain. Check that it is in sync, and on the same chain.");
    }

    private static RpcError unusable(String what, String why) {
        return RpcError.failed("--upstream sent " + what + " in a form that cannot be verified: " + why
                + ". Name another one; if the chain has had a fork, upgrade Morphogen.");
    }

    /** Fetches something for all these blocks side by side. A failure stops none of the others. */
    static <T, R> List<R> forAll(List<T> blocks, Fetch<T, R> fetch) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<R> all = new ArrayList<>();
            for (Future<R> one : threads.invokeAll(blocks.stream()
                    .<Callable<R>>map(block -> () -> fetch.apply(block))
                    .toList())) {
                if (one.state() == Future.State.FAILED) {
                    Throwables.throwIfUnchecked(one.exceptionNow());
                    throw new InterruptedException();
                }
                all.add(one.resultNow());
            }
            return all;
        }
    }
}

package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.server.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/** The execution client that has blocks and receipts. Nothing that it sends is believed. Thread-safe. */
public final class Upstream {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    /** The parties may have so many blocks first. */
    private static final int NEAR_HEAD = 8;

    private static final int MAX_HEADERS = 8 * BlockRange.ALIGNED;
    /** An empty log costs 379 gas and takes some 365 bytes of JSON, and a fifth of the gas may be refunded (EIP-3529). */
    private static final double RECEIPT_BYTES_PER_GAS = 1.5;

    private final Node node;
    private final Duration timeout;
    private final long chainId;
    private final MonotonicClock clock;
    private final Pacer pacer;
    private final AtomicLong newest = new AtomicLong();
    /** So that a range of headers that has failed in part, or that two want, is not fetched again. */
    private final Recent<Long, BlockHeader> headers = new Recent<>(MAX_HEADERS);

    private final SharedFetches<String, Optional<BlockHeader>> fetchingHeaders = new SharedFetches<>();

    /** Answers JSON-RPC; fails with a MorphogenException, which may have the facts that {@link UpstreamFailure} names. */
    public interface Node {
        JsonNode call(String method, Object... parameters);

        /**
         * Returns what a reader makes of a call's result. A node that bounds memory counts the result until then.
         *
         * @param expectedBytes how long an honest reply can be, if that is known and may exceed the usual limit; else 0
         */
        default <T> T read(Function<JsonNode, T> reader, long expectedBytes, String method, Object... parameters) {
            return reader.apply(call(method, parameters));
        }
    }

    /** Something to do for each of several blocks. */
    interface Fetch<T, R> {
        R apply(T block) throws InterruptedException;
    }

    private record Call(Pacer.Rank rank, long expectedBytes, String method, List<Object> parameters) {
        static Call of(Pacer.Rank rank, String method, Object... parameters) {
            return new Call(rank, 0, method, List.of(parameters));
        }
    }

    public Upstream(Node node, Duration timeout, long chainId) {
        this(node, timeout, chainId, MonotonicClock.SYSTEM);
    }

    /** @param timeout how long to wait for a block that the parties have first */
    public Upstream(Node node, Duration timeout, long chainId, MonotonicClock clock) {
        this.node = node;
        this.timeout = timeout;
        this.chainId = chainId;
        this.clock = clock;
        this.pacer = new Pacer(clock);
    }

    long chainId() {
        return chainId;
    }

    /** Returns the milliseconds since the start. */
    long now() {
        return pacer.now();
    }

    /** Says where the chain ends. That decides which calls go first, and which blocks are waited for. */
    public void setNewest(BlockInfo block) {
        newest.set(block.number());
    }

    /** Returns whether a block is in an aligned range that may still be followed. */
    boolean isNew(long number) {
        long range = Math.floorDiv(number, BlockRange.ALIGNED);
        long oldest = Math.floorDiv(newest.get() - BlockRange.ALIGNED + 1, BlockRange.ALIGNED);
        return oldest <= range && range <= oldest + 2;
    }

    private boolean isNearHead(long number) {
        return number > newest.get() - NEAR_HEAD;
    }

    private Pacer.Rank rankOf(long number) {
        if (isNearHead(number)) {
            return Pacer.Rank.URGENT;
        }
        return isNew(number) ? Pacer.Rank.RECENT : Pacer.Rank.OLD;
    }

    public WaitingRequests requests() {
        return pacer.requests();
    }

    public boolean hasRunningCalls() {
        return pacer.hasRunningCalls();
    }

    /** Returns a result that the caller must check. The call goes before those for older blocks. */
    public JsonNode call(String method, Object... parameters) throws InterruptedException {
        return read(Function.identity(), Call.of(Pacer.Rank.URGENT, method, parameters));
    }

    /** Returns what a reader makes of the result of eth_getLogs. */
    public <T> T logs(Function<JsonNode, T> reader, Map<String, String> filter) throws InterruptedException {
        return read(reader, Call.of(Pacer.Rank.OLD, "eth_getLogs", new TreeMap<>(filter)));
    }

    /** The reader runs within the call's turn, so that no more results are in memory than there are turns. */
    private <T> T read(Function<JsonNode, T> reader, Call call) throws InterruptedException {
        Pacer.Turn turn = pacer.enqueue(call.rank());
        while (pacer.await(turn)) {
            boolean isRefused = false;
            try {
                return node.read(
                        reader,
                        call.expectedBytes(),
                        call.method(),
                        call.parameters().toArray());
            } catch (MorphogenException e) {
                UpstreamFailure failure = UpstreamFailure.of(call.method(), e);
                if (failure != UpstreamFailure.RATE_LIMIT) {
                    throw failure.error(String.valueOf(e.getMessage()));
                }
                isRefused = true;
                pacer.refused(turn, Long.parseLong(e.facts().getOrDefault(UpstreamFailure.RETRY_AFTER, "0")));
            } finally {
                if (!isRefused) {
                    pacer.ended(turn);
                }
            }
        }
        throw late();
    }

    /** Returns the error for a request that the rate limit has held up for too long. */
    static RpcError late() {
        return UpstreamFailure.RATE_LIMIT.error("It refuses calls as too many.");
    }

    /** Returns what the node says is the header with this number. Only its hash can tell whether it is. */
    Optional<BlockHeader> header(long number) throws InterruptedException {
        return fetchingHeaders.once(Hex.of(number), () -> {
            Optional<BlockHeader> known = headers.find(number);
            Call call = Call.of(rankOf(number), "eth_getBlockByNumber", Hex.of(number), false);
            try {
                return known.isPresent() ? known : read(HeaderJson::parse, call).map(one -> headers.add(number, one));
            } catch (RpcError e) {
                // Newer headers of the range may be there. Who needs this one asks by its hash, and hears why.
                if (UpstreamFailure.PRUNED.caused(e)) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /** Returns the header with this hash; empty if the node says that there is none. */
    Optional<BlockHeader> header(Bytes32 hash) throws InterruptedException {
        return header(hash, false);
    }

    /** Returns the header of a block that the node may get soon. */
    Optional<BlockHeader> awaitHeader(Bytes32 hash) throws InterruptedException {
        return header(hash, true);
    }

    private Optional<BlockHeader> header(Bytes32 hash, boolean mayCome) throws InterruptedException {
        Call call = Call.of(Pacer.Rank.URGENT, "eth_getBlockByHash", hash.toString(), false);
        return fetchingHeaders.once(hash + " " + mayCome, () -> {
            Optional<BlockHeader> known = headers.all().stream()
                    .filter(one -> one.block().hash().equals(hash))
                    .findFirst();
            return known.isPresent()
                    ? known
                    : find(sent -> verified(hash, sent), call, mayCome)
                            .map(one -> headers.add(one.block().number(), one));
        });
    }

    /** Fails unless the node has the parties' latest block, or gets it soon. */
    public void requireBlock(BlockInfo latest) throws InterruptedException {
        if (awaitHeader(latest.hash()).isEmpty()) {
            throw lacks(latest.number());
        }
    }

    /** Returns the number of the block that the node calls finalized, if it names one. */
    public Optional<Long> finalized() throws InterruptedException {
        try {
            return HeaderJson.parse(call("eth_getBlockByNumber", "finalized", false))
                    .map(header -> header.block().number());
        } catch (RpcError e) {
            // On a chain without finality, nodes answer with an error.
            if (UpstreamFailure.BEHIND.caused(e) || UpstreamFailure.OTHER.caused(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static BlockHeader verified(Bytes32 hash, JsonNode sent) {
        return HeaderJson.parse(sent)
                .filter(header -> header.block().hash().equals(hash))
                .orElseThrow(() -> unusable("a header", "it has another hash than was asked for"));
    }

    VerifiedBlock block(BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        Call call = Call.of(
                rankOf(number), "eth_getBlockByHash", header.block().hash().toString(), true);
        try {
            return find(sent -> new VerifiedBlock(header, sent), call, isNearHead(number))
                    .orElseThrow(() -> rankOf(number) == Pacer.Rank.OLD
                            ? UpstreamFailure.PRUNED.error("It does not have block " + number + ".")
                            : lacks(number));
        } catch (IllegalArgumentException | RlpException e) {
            throw unusable("block " + number, String.valueOf(e.getMessage()));
        }
    }

    BlockReceipts receipts(VerifiedBlock block) throws InterruptedException {
        long number = block.number();
        double gas = HeaderJson.number(block.header(), "gasUsed")
                .orElse(BigInteger.ZERO)
                .doubleValue();
        Call call = new Call(
                rankOf(number),
                (long) (gas * RECEIPT_BYTES_PER_GAS),
                "eth_getBlockReceipts",
                List.of(block.hash().toString()));
        Function<JsonNode, BlockReceipts> verifier = sent -> {
            // Besu answers so for receipts that it lacks.
            if (sent.isArray() && sent.isEmpty() && !block.transactions().isEmpty() && !isNearHead(number)) {
                throw lacksReceipts(number);
            }
            return new BlockReceipts(block, sent, new BlobPrices(chainId));
        };
        try {
            Optional<BlockReceipts> found = find(verifier, call, isNearHead(number));
            return found.isEmpty() && block.transactions().isEmpty()
                    ? verifier.apply(JsonNodeFactory.instance.arrayNode())
                    : found.orElseThrow(() -> lacksReceipts(number));
        } catch (IllegalArgumentException | RlpException e) {
            throw unusable("the receipts of block " + number, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the verified result; empty if it is null, and stays so for a while if it may still come. */
    private <T> Optional<T> find(Function<JsonNode, T> verifier, Call call, boolean mayCome)
            throws InterruptedException {
        Duration left = mayCome ? timeout : Duration.ZERO;
        for (Duration pause = FIRST_PAUSE; ; pause = Comparators.min(pause.multipliedBy(2), MAX_PAUSE)) {
            Optional<T> found =
                    read(sent -> sent.isNull() ? Optional.empty() : Optional.of(verifier.apply(sent)), call);
            if (found.isPresent() || !left.isPositive()) {
                return found;
            }
            clock.sleep(pause);
            left = left.minus(pause);
        }
    }

    /** Gives up the calls that wait, and all later ones. */
    public void close() {
        pacer.close();
    }

    static RpcError lacks(long number) {
        return UpstreamFailure.BEHIND.error(
                "It does not have block " + number + " of the parties' chain; an old one may have been pruned.");
    }

    private RpcError lacksReceipts(long number) {
        return (isNearHead(number) ? UpstreamFailure.BEHIND : UpstreamFailure.PRUNED)
                .error("It does not have the receipts of block " + number + ".");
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

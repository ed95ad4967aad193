package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.AnswerSize;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The state of a JSON-RPC filter or subscription, which yields the blocks or logs that are new since its last poll.
 * Holds data that could identify the user. Thread-safe.
 */
public final class Filter {
    /** Maximum number of blocks per filter poll, and the deepest reorg for which logs are reported as removed. */
    private static final int MAX_BLOCKS = 2 * BlockRange.ALIGNED;

    /** A filter poll stops after the block that brings its result to this many logs or headers. */
    private static final int MAX_ITEMS = 10_000;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BITS = 127;
    private static final Items NONE = _ -> List.of();

    private final HeaderChain chain;
    private final Optional<LogFilter> logs;
    private final Content content;
    private final BiPredicate<BlockInfo, Long> canResumeAfter;
    private final ReentrantLock polling = new ReentrantLock();
    private List<Delivered> delivered;

    /** Produces what a filter reports for new blocks: their hashes, headers or matching logs. */
    interface Content {
        /**
         * Returns the filter's results for each of these consecutive blocks, which must lie within one aligned 64-block
         * range.
         */
        List<Items> of(BlockInfo latest, List<BlockHeader> blocks) throws InterruptedException;
    }

    /** Recomputes a filter's results for one block on demand, so that no filter stores its own copy of the logs. */
    interface Items {
        List<JsonNode> make(AnswerSize size);
    }

    private record Delivered(BlockInfo block, Items items) {}

    /**
     * @param canResumeAfter takes the latest block and a block number, and returns whether all blocks after that number
     *     can still be fetched
     */
    Filter(
            HeaderChain chain,
            BlockInfo start,
            Optional<LogFilter> logs,
            BiPredicate<BlockInfo, Long> canResumeAfter,
            Content content) {
        this.canResumeAfter = canResumeAfter;
        this.logs = logs;
        this.chain = chain;
        this.content = content;
        this.delivered = List.of(new Delivered(start, NONE));
    }

    /** Returns an id for a filter or a subscription that no other caller can guess. */
    public static String newId() {
        return Hex.of(new BigInteger(ID_BITS, RANDOM).setBit(ID_BITS));
    }

    /** Creates a filter for new blocks, which reports each as {@code item(header)}. */
    public static Filter ofHeaders(History history, Function<BlockHeader, JsonNode> item) throws InterruptedException {
        Content content = (_, headers) -> headers.stream()
                .<Items>map(header -> _ -> List.of(item.apply(header)))
                .toList();
        NamedBlocks names = history.blocks().names();
        return new Filter(names.chain(), names.head().latest(), Optional.empty(), history::canResumeAfter, content);
    }

    /** Creates a filter for matching logs in blocks after the current latest one. */
    public static Filter ofLogs(History history, LogFilter logs) throws InterruptedException {
        if (logs.block().isPresent()) {
            throw RpcError.parameters("A filter for new logs cannot specify a block hash.");
        }
        NamedBlocks names = history.blocks().names();
        BlockInfo start = names.head().latest();
        history.keepFollowing(start);
        return new Filter(names.chain(), start, Optional.of(logs), history::canResumeAfter, (latest, headers) -> {
            history.keepFollowing(latest);
            BlockRange range = new BlockRange(
                    headers.getFirst().block().number(),
                    headers.getLast().block().number());
            return history.blocks().store().withReceipts(latest, range).stream()
                    .<Items>map(
                            block -> size -> logs.covers(block.block().number()) ? logs.select(block, size) : List.of())
                    .toList();
        });
    }

    /** Returns this filter's log criteria; empty for a block filter. */
    public Optional<LogFilter> logs() {
        return logs;
    }

    /**
     * Polls the filter: returns the logs removed by a reorg, then the new results. A failed poll loses no results,
     * unless it says "filter not found".
     *
     * @param tryReserve reserves bytes until the results are sent
     */
    public List<JsonNode> changes(ChainHead head, IntPredicate tryReserve) throws InterruptedException {
        polling.lockInterruptibly();
        try {
            BlockInfo latest = head.latest();
            if (!canResumeAfter.test(latest, delivered.getLast().block().number())) {
                delivered = List.of(new Delivered(latest, NONE));
                throw RpcError.failed(
                        "filter not found: it has missed more blocks than are available without --upstream.");
            }
            return changes(latest, tryReserve);
        } finally {
            polling.unlock();
        }
    }

    List<JsonNode> changes(BlockInfo latest, IntPredicate tryReserve) throws InterruptedException {
        try (AnswerSize size = new AnswerSize()) {
            return changesUpTo(latest, size, tryReserve);
        } catch (RpcError e) {
            RpcError skipped = skippedError(e);
            // Every later poll would fail at the same block.
            delivered = List.of(new Delivered(latest, NONE));
            throw skipped;
        }
    }

    private List<JsonNode> changesUpTo(BlockInfo latest, AnswerSize size, IntPredicate tryReserve)
            throws InterruptedException {
        List<Delivered> kept = new ArrayList<>(delivered);
        List<Items> removed = new ArrayList<>();
        while (!kept.isEmpty() && !verifyCanonical(kept.getLast().block(), latest)) {
            removed.addFirst(kept.removeLast().items());
        }
        long first = kept.isEmpty()
                ? Math.min(delivered.getFirst().block().number(), latest.number())
                : kept.getLast().block().number() + 1;
        // All blocks are fetched first, since too many matches must not change the traffic.
        List<BlockHeader> headers = new ArrayList<>();
        List<Items> items = new ArrayList<>();
        for (BlockRange piece : new BlockRange(first, Math.min(latest.number(), first + MAX_BLOCKS - 1)).pieces()) {
            List<BlockHeader> some = chain.headers(latest, piece);
            headers.addAll(some);
            items.addAll(content.of(latest, some));
        }
        List<JsonNode> changes = removed.stream()
                .flatMap(one -> one.make(size).stream())
                .filter(item -> item.has("removed"))
                .map(log -> ((ObjectNode) log).put("removed", true))
                .collect(Collectors.toCollection(ArrayList::new));
        int maxSize = changes.size() + MAX_ITEMS;
        int bytes = size.bytes();
        Optional<RpcError> gap = Optional.empty();
        // A poll reports either results or a gap, and leaves the other to the next.
        for (int i = 0; i < headers.size() && changes.size() < maxSize && (i == 0 || !size.isLarge()); i++) {
            try {
                List<JsonNode> made = items.get(i).make(size);
                if (gap.isPresent()) {
                    break;
                }
                kept.add(new Delivered(headers.get(i).block(), changes.addAll(made) ? items.get(i) : NONE));
                bytes = size.bytes();
            } catch (RpcError e) {
                if (!changes.isEmpty()) {
                    break;
                }
                gap = Optional.of(skippedError(e));
                kept.add(new Delivered(headers.get(i).block(), NONE));
            }
        }
        if (!changes.isEmpty() && !tryReserve.test(bytes)) {
            throw RpcError.tooManyLargeAnswers();
        }
        delivered = List.copyOf(kept.subList(Math.max(0, kept.size() - MAX_BLOCKS), kept.size()));
        if (gap.isPresent()) {
            throw gap.get();
        }
        return changes;
    }

    /** Returns the error for blocks that are skipped for their size. Throws any other cause, after which the poll can be repeated. */
    private static RpcError skippedError(RpcError cause) {
        if (!cause.isTooLarge()) {
            throw cause;
        }
        return RpcError.failed("filter not found: it has skipped blocks. " + cause.text());
    }

    private boolean verifyCanonical(BlockInfo block, BlockInfo latest) throws InterruptedException {
        return block.equals(latest)
                || (block.number() < latest.number()
                        && chain.header(latest, block.number() + 1).parentHash().equals(block.hash()));
    }
}

package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.AnswerSize;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.blocks.ChainBlocks;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.PartyBlocks;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.history.FilterBacklog.Items;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The state of a JSON-RPC filter or subscription, which yields the blocks or logs that are new since its last poll.
 * Holds data that could identify the user. Thread-safe.
 */
public final class Filter {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BITS = 127;
    private static final int HEADER_BYTES = 700;

    private final HeaderChain chain;
    private final Optional<LogFilter> logs;
    private final Content content;
    private final BiPredicate<BlockInfo, Long> canResumeAfter;
    private final ReentrantLock polling = new ReentrantLock();
    /** The last blocks that were fetched, oldest first. They never depend on what matched. */
    private List<BlockInfo> fetched;

    private FilterBacklog backlog = new FilterBacklog();

    /** Produces what a filter reports for new blocks: their hashes, headers or matching logs. */
    interface Content {
        /**
         * Returns the filter's results for each of these consecutive blocks, which must lie within one aligned 64-block
         * range.
         */
        List<Items> of(BlockInfo latest, List<BlockHeader> blocks) throws InterruptedException;
    }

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
        this.fetched = List.of(start);
    }

    /** Returns an id for a filter or a subscription that no other caller can guess. */
    public static String newId() {
        return Hex.of(new BigInteger(ID_BITS, RANDOM).setBit(ID_BITS));
    }

    /** Creates a filter for new blocks, which reports each as {@code item(header)}. */
    public static Filter ofHeaders(History history, Function<BlockHeader, JsonNode> item) throws InterruptedException {
        Content content = (_, headers) -> headers.stream()
                .<Items>map(header -> size -> {
                    size.reserve(1, HEADER_BYTES);
                    return List.of(item.apply(header));
                })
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
            ChainBlocks store = history.blocks().store();
            return store.withReceipts(latest, range).stream()
                    .<Items>map(block -> new BlockLogs(logs, block, store))
                    .toList();
        });
    }

    private record BlockLogs(LogFilter logs, BlockReceipts block, ChainBlocks store) implements Items {
        @Override
        public List<JsonNode> make(AnswerSize size) {
            return itemsOf(logs, block.number(), () -> block).make(size);
        }

        @Override
        public Items held() {
            return itemsOf(logs, block.number(), store.hold(block));
        }
    }

    private static Items itemsOf(LogFilter logs, long number, Supplier<BlockReceipts> block) {
        return size -> logs.covers(number) ? logs.select(block.get(), size) : List.of();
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
            if (!canResumeAfter.test(latest, fetched.getLast().number())) {
                restartAt(latest);
                throw RpcError.failed(
                        "filter not found: it has missed more blocks than are available without --upstream.");
            }
            return changes(latest, tryReserve);
        } finally {
            polling.unlock();
        }
    }

    /** Returns the next results that earlier polls have fetched, and had no room for. Causes no traffic. */
    public List<JsonNode> backlog(IntPredicate tryReserve) throws InterruptedException {
        polling.lockInterruptibly();
        try {
            return backlog.take(tryReserve);
        } finally {
            polling.unlock();
        }
    }

    List<JsonNode> changes(BlockInfo latest, IntPredicate tryReserve) throws InterruptedException {
        try {
            fetchUpTo(latest);
        } catch (RpcError e) {
            RpcError skipped = FilterBacklog.skippedError(e);
            // Every later poll would fail at the same block.
            restartAt(latest);
            throw skipped;
        }
        try {
            return backlog.take(tryReserve);
        } finally {
            backlog.releaseBefore(latest.number() - PartyBlocks.MAX_SUFFIX);
        }
    }

    private void restartAt(BlockInfo latest) {
        fetched = List.of(latest);
        backlog = new FilterBacklog();
    }

    private void fetchUpTo(BlockInfo latest) throws InterruptedException {
        List<BlockInfo> kept = new ArrayList<>(fetched);
        while (!kept.isEmpty() && !verifyCanonical(kept.getLast(), latest)) {
            kept.removeLast();
        }
        long first = kept.isEmpty()
                ? Math.min(fetched.getFirst().number(), latest.number())
                : kept.getLast().number() + 1;
        long last = Math.min(latest.number(), first + FilterBacklog.MAX_POLLED_BLOCKS - 1);
        List<Items> items = new ArrayList<>();
        for (BlockRange piece : new BlockRange(first, last).pieces()) {
            List<BlockHeader> headers = chain.headers(latest, piece);
            headers.forEach(header -> kept.add(header.block()));
            items.addAll(content.of(latest, headers));
        }
        fetched = List.copyOf(kept.subList(Math.max(0, kept.size() - FilterBacklog.MAX_POLLED_BLOCKS), kept.size()));
        backlog.replaceFrom(first, items);
    }

    private boolean verifyCanonical(BlockInfo block, BlockInfo latest) throws InterruptedException {
        return block.equals(latest)
                || (block.number() < latest.number()
                        && chain.header(latest, block.number() + 1).parentHash().equals(block.hash()));
    }
}

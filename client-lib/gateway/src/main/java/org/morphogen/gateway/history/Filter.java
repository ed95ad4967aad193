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
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** What is new on the chain since a filter or a subscription was last told. Secret; thread-safe. */
public final class Filter {
    /** The most that one poll delivers, and the deepest reorg whose logs are taken back. */
    private static final int MAX_BLOCKS = 2 * BlockRange.ALIGNED;

    /** A poll ends with the block at which it has so many items. */
    private static final int MAX_ITEMS = 10_000;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BITS = 127;

    private final HeaderChain chain;
    private final Optional<LogFilter> logs;
    private final Content content;
    private final BiPredicate<BlockInfo, Long> reaches;
    private final ReentrantLock polling = new ReentrantLock();
    private List<Told> told;

    /** What a filter tells of new blocks. */
    interface Content {
        /** Returns the items of each of these blocks, which lie in one aligned range. */
        List<Items> of(BlockInfo latest, List<BlockHeader> blocks) throws InterruptedException;
    }

    /** Makes a block's items anew, so that filters share the block and keep no copies of its logs. */
    interface Items {
        List<JsonNode> make();
    }

    private record Told(BlockInfo block, Items items) {}

    /** @param reaches whether a block can be had at a latest block */
    Filter(
            HeaderChain chain,
            BlockInfo start,
            Optional<LogFilter> logs,
            BiPredicate<BlockInfo, Long> reaches,
            Content content) {
        this.reaches = reaches;
        this.logs = logs;
        this.chain = chain;
        this.content = content;
        this.told = List.of(new Told(start, List::of));
    }

    /** Returns an id for a filter or a subscription that no other caller can guess. */
    public static String newId() {
        return Hex.of(new BigInteger(ID_BITS, RANDOM).setBit(ID_BITS));
    }

    /** Opens a filter with one item for each block after the latest. */
    public static Filter ofHeaders(History history, Function<BlockHeader, JsonNode> item) throws InterruptedException {
        Content content = (_, headers) -> headers.stream()
                .<Items>map(header -> () -> List.of(item.apply(header)))
                .toList();
        NamedBlocks names = history.blocks().names();
        return new Filter(names.chain(), names.head().latest(), Optional.empty(), history::reaches, content);
    }

    /** Opens a filter of the logs after the latest block. */
    public static Filter ofLogs(History history, LogFilter logs) throws InterruptedException {
        if (logs.block().isPresent()) {
            throw RpcError.parameters("A filter of new logs cannot name a block's hash.");
        }
        NamedBlocks names = history.blocks().names();
        BlockInfo start = names.head().latest();
        history.keepGoing(start);
        return new Filter(names.chain(), start, Optional.of(logs), history::reaches, (latest, headers) -> {
            history.keepGoing(latest);
            BlockRange range = new BlockRange(
                    headers.getFirst().block().number(),
                    headers.getLast().block().number());
            return history.blocks().store().withReceipts(latest, range).stream()
                    .<Items>map(block -> () -> logs.covers(block.block().number()) ? logs.select(block) : List.of())
                    .toList();
        });
    }

    /** Returns which logs it tells; empty if it tells blocks. */
    public Optional<LogFilter> logs() {
        return logs;
    }

    /** Returns the logs that a reorg has removed, then what is new. After a failure, the next call returns it all. */
    public List<JsonNode> changes(ChainHead head) throws InterruptedException {
        polling.lockInterruptibly();
        try {
            BlockInfo latest = head.latest();
            if (!reaches.test(latest, told.getLast().block().number())) {
                told = List.of(new Told(latest, List::of));
                throw RpcError.failed(
                        "filter not found: it has missed more blocks than can be had without --upstream.");
            }
            return changes(latest);
        } finally {
            polling.unlock();
        }
    }

    List<JsonNode> changes(BlockInfo latest) throws InterruptedException {
        List<Told> kept = new ArrayList<>(told);
        List<JsonNode> changes = new ArrayList<>();
        while (!kept.isEmpty() && !isOnChain(kept.getLast().block(), latest)) {
            changes.addAll(
                    0,
                    kept.removeLast().items().make().stream()
                            .filter(item -> item.has("removed"))
                            .map(log -> log.<ObjectNode>deepCopy().put("removed", true))
                            .toList());
        }
        long first = kept.isEmpty()
                ? Math.min(told.getFirst().block().number(), latest.number())
                : kept.getLast().block().number() + 1;
        int maxSize = changes.size() + MAX_ITEMS;
        for (BlockRange piece : new BlockRange(first, Math.min(latest.number(), first + MAX_BLOCKS - 1)).pieces()) {
            List<BlockHeader> headers = chain.headers(latest, piece);
            List<Items> items = content.of(latest, headers);
            for (int i = 0; i < headers.size() && changes.size() < maxSize; i++) {
                boolean hasAny = changes.addAll(items.get(i).make());
                kept.add(new Told(headers.get(i).block(), hasAny ? items.get(i) : List::of));
            }
        }
        told = List.copyOf(kept.subList(Math.max(0, kept.size() - MAX_BLOCKS), kept.size()));
        return changes;
    }

    private boolean isOnChain(BlockInfo block, BlockInfo latest) throws InterruptedException {
        return block.equals(latest)
                || (block.number() < latest.number()
                        && chain.header(latest, block.number() + 1).parentHash().equals(block.hash()));
    }
}

package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.morphogen.gateway.blocks.AnswerSize;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.rpc.RpcError;

/**
 * The results that a filter has fetched and not yet reported. How fast they leave depends on what matched, so this class
 * fetches nothing, and nothing that fetches may depend on it. Not thread-safe.
 */
final class FilterBacklog {
    /** Maximum number of blocks per filter poll, and the deepest reorg for which logs are reported as removed. */
    static final int MAX_POLLED_BLOCKS = 2 * BlockRange.ALIGNED;

    /** Waiting blocks outlive their cache, so a reader that falls further behind loses the oldest. */
    private static final int MAX_WAITING_BLOCKS = 2 * MAX_POLLED_BLOCKS;

    /** A filter poll stops after the block that brings its result to this many logs or headers. */
    private static final int MAX_ITEMS = 10_000;

    private final List<Entry> waiting = new ArrayList<>();
    /** The recent blocks whose results were reported. */
    private final List<Entry> reported = new ArrayList<>();
    /** Those of them that a reorg has replaced since. */
    private final List<Entry> removed = new ArrayList<>();

    /** Recomputes a filter's results for one block on demand, so that no filter stores its own copy of the logs. */
    interface Items {
        List<JsonNode> make(AnswerSize size);

        /** Returns the same results, from a block that counts towards a common bound. */
        default Items held() {
            return this;
        }
    }

    private record Entry(long number, Items items) {}

    /** Replaces all blocks from number {@code first} on by these consecutive ones. */
    void replaceFrom(long first, List<Items> blocks) {
        removed.addAll(0, reported.stream().filter(one -> one.number() >= first).toList());
        reported.removeIf(one -> one.number() >= first || one.number() < first - MAX_POLLED_BLOCKS);
        waiting.removeIf(one -> one.number() >= first);
        for (int i = 0; i < blocks.size(); i++) {
            waiting.add(new Entry(first + i, blocks.get(i)));
        }
    }

    /** Stops keeping older blocks alive: no reorg reaches the reported ones, and the waiting ones get a common bound. */
    void releaseBefore(long first) {
        reported.removeIf(one -> one.number() < first);
        waiting.replaceAll(one ->
                one.number() < first ? new Entry(one.number(), one.items().held()) : one);
    }

    /**
     * Returns the logs removed by a reorg, then as many new results as fit an answer. A failure loses none, unless it
     * says "filter not found".
     *
     * @param tryReserve reserves bytes until the results are sent
     */
    List<JsonNode> take(IntPredicate tryReserve) {
        if (waiting.size() > MAX_WAITING_BLOCKS) {
            // This leaves room for the next poll's blocks, which would otherwise fail it too.
            waiting.subList(0, waiting.size() - MAX_POLLED_BLOCKS).clear();
            throw skippedError(RpcError.tooLarge(
                    "It fell " + MAX_WAITING_BLOCKS + " blocks behind. Poll more often, or ask for fewer logs."));
        }
        try (AnswerSize size = new AnswerSize()) {
            return take(size, tryReserve);
        }
    }

    private List<JsonNode> take(AnswerSize size, IntPredicate tryReserve) {
        List<JsonNode> changes = makeRemoved(size);
        int maxSize = changes.size() + MAX_ITEMS;
        int bytes = size.bytes();
        List<Entry> matching = new ArrayList<>();
        Optional<RpcError> gap = Optional.empty();
        int taken = 0;
        // A poll reports either results or a gap, and leaves the other to the next.
        for (; taken < waiting.size() && changes.size() < maxSize && (taken == 0 || !size.isLarge()); taken++) {
            try {
                List<JsonNode> made = waiting.get(taken).items().make(size);
                if (gap.isPresent()) {
                    break;
                }
                if (changes.addAll(made)) {
                    matching.add(waiting.get(taken));
                }
                bytes = size.bytes();
            } catch (RpcError e) {
                if (!changes.isEmpty() || (gap.isPresent() && !e.isTooLarge())) {
                    break;
                }
                gap = Optional.of(skippedError(e));
            }
        }
        if (!changes.isEmpty() && !tryReserve.test(bytes)) {
            throw RpcError.tooManyLargeAnswers();
        }
        removed.clear();
        waiting.subList(0, taken).clear();
        reported.addAll(matching);
        if (gap.isPresent()) {
            throw gap.get();
        }
        return changes;
    }

    private List<JsonNode> makeRemoved(AnswerSize size) {
        List<JsonNode> logs = new ArrayList<>();
        try {
            removed.stream()
                    .flatMap(one -> one.items().make(size).stream())
                    .filter(item -> item.has("removed"))
                    .forEach(log -> logs.add(((ObjectNode) log).put("removed", true)));
        } catch (RpcError e) {
            RpcError skipped = skippedError(e);
            // Every later poll would fail at the same block.
            removed.clear();
            throw skipped;
        }
        return logs;
    }

    /** Returns the error for blocks that are skipped for their size. Throws any other cause, after which the poll can be repeated. */
    static RpcError skippedError(RpcError cause) {
        if (!cause.isTooLarge()) {
            throw cause;
        }
        return RpcError.tooLarge("filter not found: it has skipped blocks. " + cause.text());
    }
}

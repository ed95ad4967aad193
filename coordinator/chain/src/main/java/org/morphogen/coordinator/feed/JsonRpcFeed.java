package org.morphogen.coordinator.feed;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.ethereum.EthereumNodeUrl;
import org.morphogen.snapshot.BlockInfo;

/**
 * Reads blocks and their changes from an Ethereum node over JSON-RPC. The node must accept batches and serve
 * {@code eth_getBlockByNumber} and {@code debug_traceBlockByHash} or {@code debug_traceBlockByNumber} with the
 * prestateTracer. For accounts whose value a trace does not determine, it must serve {@code eth_getBalance},
 * {@code eth_getTransactionCount} and {@code eth_getCode} at a block's hash; if storage slots are requested, also
 * {@code eth_getStorageAt} at a block's hash.
 *
 * <p>At most {@link FeedLimits#aheadBlocks} blocks are in memory, including those fetched ahead. Not thread-safe.
 */
public final class JsonRpcFeed implements NodeFeed {
    private final FeedLimits limits;
    private final EthereumBlockReader chain;
    private final Consumer<MorphogenException> retried;
    private final Deque<BlockChanges> ahead = new ArrayDeque<>();
    /** Which changes the blocks that were fetched ahead contain. */
    private ChangeScope aheadScope = ChangeScope.ACCOUNTS;

    /** The newest applied block, if the node had no block after it at the last request. */
    private Optional<BlockHeader> newest = Optional.empty();

    /** How many blocks to fetch in one request; fewer while the node fails with more. */
    private int batchBlocks;

    /**
     * Creates a feed, which connects to the node on the first request.
     *
     * @param node an http or https URL; user and password in it are sent as basic authorization
     * @throws MorphogenException SETTINGS_INVALID for any other URL
     */
    public JsonRpcFeed(URI node, FeedLimits limits) {
        this(node, limits, _ -> {});
    }

    /**
     * Creates a feed for a caller that waits long for each block, and so would not learn of failures.
     *
     * @param retried receives each failure after which {@link #next} asks the node again
     */
    public JsonRpcFeed(URI node, FeedLimits limits, Consumer<MorphogenException> retried) {
        this.limits = limits;
        this.retried = retried;
        this.chain = new EthereumBlockReader(new EthereumNodeConnection(EthereumNodeUrl.of(node), limits));
        this.batchBlocks = limits.aheadBlocks();
    }

    /**
     * {@inheritDoc}
     *
     * <p>A node whose chain has become shorter, without another block in place of an applied one, only lags behind.
     * Then no block is undone, and the call fails with UNAVAILABLE if the node does not catch up in time.
     */
    @Override
    public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException {
        if (applied.isEmpty()) {
            throw new IllegalArgumentException("applied: must hold the newest block at least");
        }
        RetryBudget budget = new RetryBudget(wait);
        while (true) {
            Optional<FeedStep> step = budget.retry(() -> nextStep(applied, scope), retried);
            if (step.isPresent()) {
                return step.get();
            }
            if (!budget.pause(limits.pollInterval())) {
                return new FeedStep.Nothing(newest.map(BlockHeader::timestamp).orElse(OptionalLong.empty()));
            }
        }
    }

    @Override
    public Optional<BlockInfo> block(long number, Duration wait) throws InterruptedException {
        return new RetryBudget(wait)
                .retry(() -> Optional.ofNullable(chain.headers(List.of(number)).get(number)))
                .map(BlockHeader::block);
    }

    @Override
    public OptionalLong newestBlock() throws InterruptedException {
        return chain.newest()
                .map(header -> OptionalLong.of(header.block().number()))
                .orElse(OptionalLong.empty());
    }

    @Override
    public void close() {
        ahead.clear();
        chain.close();
    }

    private Optional<FeedStep> nextStep(List<BlockInfo> applied, ChangeScope scope) throws InterruptedException {
        try {
            return step(applied, scope);
        } catch (MorphogenException e) {
            if (batchBlocks == 1) {
                throw e;
            }
            // Requests a single block next: several at once may exceed the limits of the node or of this feed.
            batchBlocks = 1;
            return step(applied, scope);
        }
    }

    private Optional<FeedStep> step(List<BlockInfo> applied, ChangeScope scope) throws InterruptedException {
        BlockInfo last = applied.getLast();
        if (scope != aheadScope || ahead.isEmpty() || !ahead.element().isChildOf(last)) {
            ahead.clear();
            aheadScope = scope;
            Map<Long, BlockHeader> headers =
                    chain.headers(LongStream.rangeClosed(last.number(), last.number() + blocksToRequest(last))
                            .boxed()
                            .toList());
            newest = Optional.empty();
            if (!EthereumBlockReader.holds(headers, last)) {
                return undo(applied);
            }
            List<BlockHeader> children = children(last, headers);
            if (children.isEmpty()) {
                newest = Optional.ofNullable(headers.get(last.number()));
            }
            fetch(children);
        }
        return Optional.ofNullable(ahead.poll()).map(FeedStep.Append::new);
    }

    /**
     * Returns how many blocks to request after the newest applied one. If the node had none at the last request, a
     * single new block is all that can be expected.
     */
    private int blocksToRequest(BlockInfo last) {
        boolean atTheTip = newest.filter(header -> header.block().equals(last)).isPresent();
        return atTheTip ? 1 : batchBlocks;
    }

    private static List<BlockHeader> children(BlockInfo last, Map<Long, BlockHeader> headers) {
        List<BlockHeader> children = new ArrayList<>();
        BlockInfo tip = last;
        @Nullable BlockHeader next = headers.get(tip.number() + 1);
        while (next != null && next.isChildOf(tip)) {
            children.add(next);
            tip = next.block();
            next = headers.get(tip.number() + 1);
        }
        return children;
    }

    private void fetch(List<BlockHeader> children) throws InterruptedException {
        if (!children.isEmpty()) {
            List<BlockChanges> changes = chain.changes(children, aheadScope);
            ahead.addAll(changes);
            boolean all = changes.size() == children.size();
            batchBlocks = all ? Math.min(2 * batchBlocks, limits.aheadBlocks()) : Math.max(1, changes.size());
        }
    }

    private Optional<FeedStep> undo(List<BlockInfo> applied) throws InterruptedException {
        ChainFork fork = ChainFork.find(applied, chain);
        if (fork.shared().isEmpty()) {
            if (!fork.replaced()) {
                throw chain.behind(applied.getFirst().number());
            }
            return Optional.of(
                    new FeedStep.TooDeep("block " + applied.getFirst().number()
                            + ", the oldest that undoing can go back to, is not on the execution client's chain: a reorg went"
                            + " deeper than that, or the execution client belongs to another network"));
        }
        BlockInfo to = fork.shared().get();
        if (to.equals(applied.getLast())) {
            return Optional.empty();
        }
        if (!fork.replaced()) {
            throw chain.shorter(to.number(), applied.getLast().number());
        }
        return Optional.of(new FeedStep.Undo(to));
    }
}

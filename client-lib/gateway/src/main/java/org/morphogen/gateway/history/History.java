package org.morphogen.gateway.history;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.morphogen.gateway.blocks.BlobPrices;
import org.morphogen.gateway.blocks.BlockStore;
import org.morphogen.gateway.blocks.ChainBlocks;
import org.morphogen.gateway.blocks.Fees;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.PartyBlocks;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.head.Usage;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.server.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/** All that needs blocks and receipts, from the parties or an upstream. Thread-safe. */
public final class History {
    private final BlockQueries blocks;
    private final TransactionQueries transactions;
    private final Fees fees;
    private final Optional<BlockFollower> upstreamFollower;
    private final Usage usage;

    public History(
            NamedBlocks names, SentStore sent, HistoryLimits limits, long chainId, Usage usage, MonotonicClock clock) {
        HeaderChain chain = names.chain();
        BlobPrices blobPrices = new BlobPrices(
                chainId, () -> names.parties().chain().blobs(), !names.trust().hasSources());
        Optional<BlockStore> older = names.upstream().map(node -> new BlockStore(chain, node, limits.searchBlocks()));
        ChainBlocks store = new ChainBlocks(
                chain, new PartyBlocks(names.parties(), chain, blobPrices, older, limits.searchBlocks(), clock), older);
        this.usage = usage;
        this.blocks = new BlockQueries(
                names, store, sent, limits, names.upstream().map(node -> new PublicLogs(node, chain, limits)));
        this.upstreamFollower = store.upstream().map(BlockFollower::new);
        this.transactions = new TransactionQueries(blocks, this::keepGoing, sent);
        this.fees = new Fees(chain, store, blobPrices, names.upstream());
    }

    public BlockQueries blocks() {
        return blocks;
    }

    public TransactionQueries transactions() {
        return transactions;
    }

    public Fees fees() {
        return fees;
    }

    /** Returns this, or refuses a method if nobody has blocks. What the parties serve is known once there is a head. */
    public History require(String method) throws InterruptedException {
        if (upstreamFollower.isEmpty() && !blocks.store().areFromParties()) {
            var _ = blocks.names().head().latestOfAnyAge();
            if (!blocks.store().areFromParties()) {
                throw RpcError.refused(
                        method,
                        "neither party serves blocks, so it needs an execution client, which will learn nothing but blocks."
                                + " Start the gateway with --upstream URL.");
            }
        }
        return this;
    }

    /** Returns whether a filter can go on after this block. Without any source of blocks, the headers at hand decide. */
    boolean reaches(BlockInfo latest, long number) {
        ChainBlocks store = blocks.store();
        return store.upstream().isPresent() || !store.areFromParties() || store.isFromParties(latest, number + 1);
    }

    /** Says that a transaction or a filter is open. Only the upstream's blocks are followed for that. */
    void keepGoing(BlockInfo latest) {
        if (!blocks.store().areFromParties()) {
            upstreamFollower.ifPresent(follower -> follower.keepGoing(latest));
        }
    }

    /** Begins to fetch the parties' blocks that are due, and returns when that will have ended. Call it on a clock. */
    public CompletableFuture<Void> followParties(BlockInfo latest) throws InterruptedException {
        if (usage.isInUse() && blocks.store().areFromParties()) {
            return blocks.store().parties().follow(latest);
        }
        blocks.store().parties().rest();
        return CompletableFuture.completedFuture(null);
    }

    /** Does what a new latest block calls for at the upstream, and for own transactions. One thread calls this. */
    public void follow(BlockInfo latest) throws InterruptedException {
        if (upstreamFollower.isPresent()) {
            upstreamFollower.get().follow(latest);
        }
        if (blocks.store().areFromParties() ? usage.isInUse() : upstreamFollower.isPresent()) {
            transactions.advance(latest);
        }
    }
}

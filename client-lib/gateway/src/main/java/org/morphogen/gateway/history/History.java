package org.morphogen.gateway.history;

import java.util.Optional;
import org.morphogen.gateway.blocks.BlockStore;
import org.morphogen.gateway.blocks.Fees;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** All that needs an upstream. Thread-safe. */
public record History(BlockQueries blocks, TransactionQueries transactions, BlockFollower follower, Fees fees) {
    public static History of(NamedBlocks names, Upstream upstream, SentStore sent, HistoryLimits limits) {
        BlockStore store = new BlockStore(names.chain(), upstream, limits.searchBlocks());
        BlockQueries blocks =
                new BlockQueries(names, store, sent, limits, new PublicLogs(upstream, names.chain(), limits));
        BlockFollower follower = new BlockFollower(store);
        return new History(
                blocks, new TransactionQueries(blocks, follower, sent), follower, new Fees(names.chain(), upstream));
    }

    /** Refuses a method if there is no upstream. */
    public static History require(Optional<History> history, String method) {
        return history.orElseThrow(
                () -> RpcError.refused(
                        method,
                        "it needs an execution client, which will learn nothing but blocks. Start the gateway with --upstream URL."));
    }

    /** Does what a new latest block calls for. One thread calls this. */
    public void follow(BlockInfo latest) throws InterruptedException {
        follower.follow(latest);
        transactions.advance(latest);
    }
}

package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.blocks.BlockStore;
import org.morphogen.gateway.blocks.Fees;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.blocks.VerifiedBlock;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** All that needs an upstream. Thread-safe. */
public record History(BlockQueries blocks, TransactionQueries transactions, BlockFollower follower, Fees fees) {
    public static History of(NamedBlocks names, Upstream upstream, SentStore sent, HistoryLimits limits) {
        BlockStore store = new BlockStore(names.chain(), upstream, limits.searchBlocks());
        BlockQueries blocks = new BlockQueries(names, store, upstream, limits);
        BlockFollower follower = new BlockFollower(store);
        return new History(
                blocks, new TransactionQueries(blocks, follower, sent), follower, new Fees(names.chain(), upstream));
    }

    /** Does what a new latest block calls for. One thread calls this. */
    public void follow(BlockInfo latest) throws InterruptedException {
        follower.follow(latest);
        transactions.advance(latest);
    }

    /** Returns a block; empty if there is none so far. */
    public Optional<VerifiedBlock> block(BlockName name) throws InterruptedException {
        return blocks.block(name, transactions::blockOfOwn);
    }

    /** Returns a block with its receipts; empty if there is none so far. */
    public Optional<BlockReceipts> receipts(BlockName name) throws InterruptedException {
        return blocks.receipts(name, transactions::blockOfOwn);
    }

    /** Answers eth_getLogs. */
    public List<JsonNode> logs(LogFilter filter) throws InterruptedException {
        return filter.block().isEmpty()
                ? blocks.logs(filter)
                : filter.select(receipts(new BlockName.OfHash(filter.block().get()))
                        .orElseThrow(() -> RpcError.failed("unknown block")));
    }

    public Filter feedOf(LogFilter filter) throws InterruptedException {
        return new Filters(blocks.names()).ofLogs(filter, blocks.store(), follower);
    }
}

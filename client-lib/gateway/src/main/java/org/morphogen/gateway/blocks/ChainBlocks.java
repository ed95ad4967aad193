package org.morphogen.gateway.blocks;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Routes block fetches: recent blocks come from the two PIR servers (parties), older ones from the upstream RPC
 * provider. If neither party serves blocks, all come from the upstream. Routing depends only on block numbers, not on
 * what the user looks for in the blocks. Thread-safe.
 */
public record ChainBlocks(HeaderChain chain, PartyBlocks parties, Optional<BlockStore> upstream) {
    public boolean areFromParties() {
        return parties.areServed();
    }

    /** Returns whether this block and all newer ones are fetched from the PIR servers rather than the RPC provider. */
    public boolean isFromParties(BlockInfo latest, long number) {
        return areFromParties() && parties.isInReach(latest, number);
    }

    /**
     * Returns whether this block and all newer ones are prefetched ("followed") from the PIR servers, so that using
     * them causes no extra traffic.
     */
    public boolean isFollowed(BlockInfo latest, long number) {
        return areFromParties() && Math.max(0, number) >= parties.followedFrom(latest);
    }

    /**
     * Returns the oldest block number of the chain suffix: the last N blocks, which the wallet may download from the
     * PIR servers.
     */
    public long firstOfSuffix(BlockInfo latest) {
        return parties.firstOfSuffix(latest);
    }

    /** Throws if the PIR servers cannot supply this block and no upstream RPC provider is configured. */
    public void requireSource(BlockInfo latest, long number) {
        if (upstream.isEmpty() && !isFromParties(latest, number)) {
            throw noUpstreamError();
        }
    }

    /**
     * Returns the error for a block that is too old for the PIR servers, when there is no RPC provider to fall back on.
     */
    public RpcError noUpstreamError() {
        if (chain.hasCoverTraffic()) {
            return HeaderChain.notCachedError("This needs blocks that are not cached.");
        }
        String raise = parties.reach() < PartyBlocks.MAX_SUFFIX
                ? "--search-blocks raises that to " + PartyBlocks.MAX_SUFFIX + ". "
                : "";
        return RpcError.failed("Only the last " + parties.reach() + " blocks come from the parties. " + raise
                + "For older history, start the gateway with --upstream URL, which then learns which ranges of blocks you look at."
                + " A few of them can identify you.");
    }

    private BlockStore store() {
        return upstream.orElseThrow(this::noUpstreamError);
    }

    /** Returns the canonical block with this number. */
    public VerifiedBlock block(BlockInfo latest, long number) throws InterruptedException {
        return isFromParties(latest, number)
                ? blockWithReceipts(latest, number).block()
                : store().block(latest, number);
    }

    /**
     * Returns a block requested by a tag such as {@code finalized}. A tag reveals nothing about the user, so the block
     * may be fetched alone, without its neighbours as decoys.
     */
    public VerifiedBlock tagged(BlockInfo latest, BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        return isFromParties(latest, number) ? blockWithReceipts(latest, number).block() : store().single(header);
    }

    /** Returns a block requested by a tag such as {@code finalized}, with its receipts. */
    public BlockReceipts taggedWithReceipts(BlockInfo latest, BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        return isFromParties(latest, number) ? blockWithReceipts(latest, number) : store().singleWithReceipts(header);
    }

    /** Returns the canonical block with this number, with its receipts. */
    public BlockReceipts blockWithReceipts(BlockInfo latest, long number) throws InterruptedException {
        return withReceipts(latest, new BlockRange(number, number)).getFirst();
    }

    /**
     * Returns canonical blocks with their receipts, oldest first. {@code wanted} must lie within one aligned 64-block
     * range, the unit in which blocks are fetched.
     */
    public List<BlockReceipts> withReceipts(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        return isFromParties(latest, wanted.first())
                ? parties.get(latest, wanted)
                : store().withReceipts(latest, wanted);
    }

    /**
     * Returns the chain suffix, oldest first: all recent blocks that the wallet may download from the PIR servers. A
     * search for a block or transaction hash always fetches all of them, so that the traffic does not reveal where the
     * match is.
     */
    public List<BlockReceipts> suffix(BlockInfo latest) throws InterruptedException {
        return parties.get(latest, new BlockRange(firstOfSuffix(latest), latest.number()));
    }

    /**
     * Returns the blocks in which to search for a transaction that the user sent: from the PIR servers if they still
     * store them, else from the RPC provider. {@code wanted} must lie within one aligned 64-block range, the unit in
     * which blocks are fetched.
     */
    public List<VerifiedBlock> blocksSinceSent(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        if (tryFetchOlderHeaders(latest, wanted.first())) {
            return Lists.transform(parties.getOlder(latest, wanted), BlockReceipts::block);
        }
        return isFromParties(latest, wanted.first())
                ? Lists.transform(parties.get(latest, wanted), BlockReceipts::block)
                : store().blocksToSearch(latest, wanted);
    }

    /**
     * Returns the receipts of block {@code number}, in which the user's transaction was found. They come from the same
     * source (PIR servers or RPC provider) that supplied the {@code searched} blocks.
     */
    public BlockReceipts receiptsSinceSent(BlockInfo latest, BlockRange searched, long number)
            throws InterruptedException {
        BlockRange found = new BlockRange(number, number);
        if (tryFetchOlderHeaders(latest, searched.first())) {
            return parties.getOlder(latest, found).getFirst();
        }
        return isFromParties(latest, searched.first())
                ? blockWithReceipts(latest, number)
                : store().withReceipts(latest, found).getFirst();
    }

    /**
     * Returns a canonical header for the search for a transaction that the user sent. Only that search may fetch
     * headers more than 256 blocks old from the PIR servers.
     */
    public BlockHeader headerSinceSent(BlockInfo latest, long number) throws InterruptedException {
        var _ = tryFetchOlderHeaders(latest, number);
        return chain.header(latest, number);
    }

    /**
     * Returns whether the PIR servers must supply this block from their older history, beyond the recent blocks that
     * the wallet caches. If so, first fetches the headers back to the start of its 64-block range.
     */
    private boolean tryFetchOlderHeaders(BlockInfo latest, long number) {
        long first = BlockRange.around(number, number).first();
        boolean isOlder = areFromParties()
                && !chain.hasCoverTraffic()
                && !parties.isInReach(latest, number)
                && latest.number() - first < PartyHistory.MAX_BLOCKS - BlockRange.ALIGNED;
        if (isOlder) {
            chain.fetchFromParties(latest, first);
        }
        return isOlder;
    }

    /**
     * Returns the block that contains the transaction, searching the upstream RPC provider's blocks in {@code range}.
     * They must lie within one aligned 64-block range, the unit in which blocks are fetched.
     */
    public Optional<BlockInfo> find(BlockInfo latest, BlockRange range, Bytes32 transaction)
            throws InterruptedException {
        return store().find(latest, range, transaction);
    }

    /**
     * Returns the blocks, canonical or not, that contain the transaction, among those already fetched from the upstream
     * RPC provider. Makes no network request.
     */
    public List<BlockInfo> findCached(Bytes32 transaction) {
        return upstream.map(store -> store.findCached(transaction)).orElse(List.of());
    }

    /** Returns the blocks already downloaded from the PIR servers, canonical or not. Makes no network request. */
    public List<BlockReceipts> cached() {
        return parties.cached();
    }
}

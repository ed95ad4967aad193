package org.morphogen.gateway.blocks;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Decides who is asked for a block: the parties for the newest ones, and the upstream for older ones, or for all while neither
 * party serves blocks. That depends on numbers of blocks alone. Thread-safe.
 */
public record ChainBlocks(HeaderChain chain, PartyBlocks parties, Optional<BlockStore> upstream) {
    public boolean areFromParties() {
        return parties.areServed();
    }

    /** Returns whether this block and all newer ones come from the parties. */
    public boolean isFromParties(BlockInfo latest, long number) {
        return areFromParties() && parties.reaches(latest, number);
    }

    /** Returns whether this block and all newer ones come from the parties whether or not a request needs them. */
    public boolean isFollowed(BlockInfo latest, long number) {
        return areFromParties() && Math.max(0, number) >= parties.followedFrom(latest);
    }

    /** Returns the first block of the longest suffix that the parties are asked for. */
    public long firstOfSuffix(BlockInfo latest) {
        return parties.firstOfSuffix(latest);
    }

    /** Fails unless somebody can be asked for a block. */
    public void requireSource(BlockInfo latest, long number) {
        if (upstream.isEmpty() && !isFromParties(latest, number)) {
            throw lacksUpstream();
        }
    }

    /** Returns the error for what is older than the parties are asked for. */
    public RpcError lacksUpstream() {
        if (chain.isCovered()) {
            return HeaderChain.notAtHand("This needs blocks that are not at hand.");
        }
        String raise = parties.reach() < PartyBlocks.MAX_SUFFIX
                ? "--search-blocks raises that to " + PartyBlocks.MAX_SUFFIX + ". "
                : "";
        return RpcError.failed("Only the last " + parties.reach() + " blocks come from the parties. " + raise
                + "For older history, start the gateway with --upstream URL, which then learns which ranges of blocks you look at."
                + " A few of them can identify you.");
    }

    private BlockStore store() {
        return upstream.orElseThrow(this::lacksUpstream);
    }

    /** Returns a block of the chain. */
    public VerifiedBlock block(BlockInfo latest, long number) throws InterruptedException {
        return isFromParties(latest, number) ? one(latest, number).block() : store().block(latest, number);
    }

    /** Returns a block that is named by a tag, and so tells nothing of the user. */
    public VerifiedBlock tagged(BlockInfo latest, BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        return isFromParties(latest, number) ? one(latest, number).block() : store().single(header);
    }

    /** Returns such a block with its receipts. */
    public BlockReceipts taggedWithReceipts(BlockInfo latest, BlockHeader header) throws InterruptedException {
        long number = header.block().number();
        return isFromParties(latest, number) ? one(latest, number) : store().singleWithReceipts(header);
    }

    /** Returns a block of the chain with its receipts. */
    public BlockReceipts one(BlockInfo latest, long number) throws InterruptedException {
        return withReceipts(latest, new BlockRange(number, number)).getFirst();
    }

    /** Returns blocks of the chain that lie in one aligned range, oldest first. */
    public List<BlockReceipts> withReceipts(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        return isFromParties(latest, wanted.first())
                ? parties.get(latest, wanted)
                : store().withReceipts(latest, wanted);
    }

    /** Returns the longest suffix, oldest first. A hash is searched in all of it, wherever it is. */
    public List<BlockReceipts> suffix(BlockInfo latest) throws InterruptedException {
        return parties.get(latest, new BlockRange(firstOfSuffix(latest), latest.number()));
    }

    /** Returns blocks of one aligned range in which an own transaction is searched. The parties are asked as far as they reach. */
    public List<VerifiedBlock> sinceSent(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        if (reachBack(latest, wanted.first())) {
            return Lists.transform(parties.getOlder(latest, wanted), BlockReceipts::block);
        }
        return isFromParties(latest, wanted.first())
                ? Lists.transform(parties.get(latest, wanted), BlockReceipts::block)
                : store().toSearch(latest, wanted);
    }

    /** Returns the receipts of the block in which that search of these blocks has found it, from whoever gave them. */
    public BlockReceipts receiptsSinceSent(BlockInfo latest, BlockRange searched, long number)
            throws InterruptedException {
        BlockRange found = new BlockRange(number, number);
        if (reachBack(latest, searched.first())) {
            return parties.getOlder(latest, found).getFirst();
        }
        return isFromParties(latest, searched.first())
                ? one(latest, number)
                : store().withReceipts(latest, found).getFirst();
    }

    /** Returns a header of the chain for that search. */
    public BlockHeader headerSinceSent(BlockInfo latest, long number) throws InterruptedException {
        var _ = reachBack(latest, number);
        return chain.header(latest, number);
    }

    /** If the parties keep a block that is older than any suffix, fetches the headers back to its range, and returns true. */
    private boolean reachBack(BlockInfo latest, long number) {
        long first = BlockRange.around(number, number).first();
        boolean isOlder = areFromParties()
                && !chain.isCovered()
                && !parties.reaches(latest, number)
                && latest.number() - first < PartyHistory.MAX_BLOCKS - BlockRange.ALIGNED;
        if (isOlder) {
            chain.fetchFromParties(latest, first);
        }
        return isOlder;
    }

    /** Returns the block in an aligned range that has a transaction, by the upstream. */
    public Optional<BlockInfo> find(BlockInfo latest, BlockRange range, Bytes32 transaction)
            throws InterruptedException {
        return store().find(latest, range, transaction);
    }

    /** Returns those of the upstream's blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
    public List<BlockInfo> findAtHand(Bytes32 transaction) {
        return upstream.map(store -> store.findAtHand(transaction)).orElse(List.of());
    }

    /** Returns the parties' blocks that are at hand, on the chain or not. Asks nobody. */
    public List<BlockReceipts> atHand() {
        return parties.atHand();
    }
}

package org.morphogen.gateway.blocks;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/**
 * The upstream's blocks and receipts, verified. What is fetched depends on numbers of blocks alone: the newest few come one by
 * one, all others in whole aligned ranges. Thread-safe.
 */
public final class BlockStore {
    /** Everybody asks for so many of the newest blocks. */
    private static final int NEWEST = 4;

    private final HeaderChain chain;
    private final Upstream upstream;
    private final KeptBlocks kept;
    private final BlockFetcher<VerifiedBlock> bodies;
    private final BlockFetcher<BlockReceipts> receipts;
    /** The hashes of each block's transactions, which outlast the blocks, so that a search is not repeated. */
    private final Recent<Bytes32, Index> indexes;

    private record Index(BlockInfo block, List<Bytes32> transactions) {
        static Index of(VerifiedBlock block) {
            return new Index(
                    block.header().block(),
                    block.transactions().stream().map(Transaction::hash).toList());
        }
    }

    /** What a fetch has given: a value, or a failure that will last. */
    private record Outcome<T>(Optional<T> value, Optional<RpcError> failure) {
        T get() {
            return value.orElseThrow(failure::orElseThrow);
        }

        boolean isPruned() {
            return failure.filter(UpstreamFailure.PRUNED::caused).isPresent();
        }
    }

    /** @param searchBlocks how far back transactions are looked for, and how many blocks a request may span */
    public BlockStore(HeaderChain chain, Upstream upstream, int searchBlocks) {
        this.chain = chain;
        this.upstream = upstream;
        this.kept = new KeptBlocks(searchBlocks, upstream::isNew);
        this.bodies = new BlockFetcher<>(upstream, false, kept::body, this::fetchBody);
        this.receipts = new BlockFetcher<>(upstream, true, kept::receipts, this::fetchReceipts);
        this.indexes = new Recent<>(2 * searchBlocks + 5 * BlockRange.ALIGNED);
    }

    /** Returns a block of the chain. No receipts are fetched for it. */
    public VerifiedBlock block(BlockInfo newest, long number) throws InterruptedException {
        upstream.setNewest(newest);
        return inRange(newest, new BlockRange(number, number), bodies).getFirst();
    }

    /** Returns a block that tells nothing of the user. */
    public VerifiedBlock single(BlockHeader header) throws InterruptedException {
        return bodies.get(header);
    }

    /** Returns such a block with its receipts. */
    public BlockReceipts singleWithReceipts(BlockHeader header) throws InterruptedException {
        return receipts.get(header);
    }

    private VerifiedBlock fetchBody(BlockHeader header) throws InterruptedException {
        VerifiedBlock block = upstream.block(header);
        kept.add(block, Optional.empty());
        indexes.add(block.hash(), Index.of(block));
        return block;
    }

    private BlockReceipts fetchReceipts(BlockHeader header) throws InterruptedException {
        BlockReceipts fetched = upstream.receipts(bodies.get(header));
        kept.add(fetched.block(), Optional.of(fetched));
        return fetched;
    }

    /** Asks again, a few times, for the new blocks that could not be had. Call it on a clock. */
    public void retry(BlockInfo newest) throws InterruptedException {
        retry(newest, false);
    }

    /** Does the same, but does not give up while blocks are followed. */
    public void retry(BlockInfo newest, boolean isFollowing) throws InterruptedException {
        upstream.setNewest(newest);
        receipts.retry(isFollowing);
    }

    /** Returns blocks of the chain that lie in one aligned range, oldest first. */
    public List<BlockReceipts> withReceipts(BlockInfo newest, BlockRange wanted) throws InterruptedException {
        upstream.setNewest(newest);
        return inRange(newest, wanted, receipts);
    }

    /**
     * Returns such blocks for a search, also if their receipts cannot be had. New ones are fetched with their receipts all the
     * same: fetching those when something is found would tell that moment.
     */
    public List<VerifiedBlock> toSearch(BlockInfo newest, BlockRange wanted) throws InterruptedException {
        upstream.setNewest(newest);
        if (upstream.isNew(wanted.first())) {
            var _ = outcomes(newest, wanted, receipts);
        }
        return inRange(newest, wanted, bodies);
    }

    private <T> List<T> inRange(BlockInfo newest, BlockRange wanted, BlockFetcher<T> part) throws InterruptedException {
        return outcomes(newest, wanted, part).stream().map(Outcome::get).toList();
    }

    /**
     * A failure that may pass fails the whole range: if only those who want that block asked again, an upstream could find it by
     * withholding blocks. One that will last is not asked for again, so it concerns only them.
     */
    private <T> List<Outcome<T>> outcomes(BlockInfo newest, BlockRange wanted, BlockFetcher<T> part)
            throws InterruptedException {
        List<BlockHeader> own = chain.headers(newest, wanted);
        boolean isAtHand = upstream.isNew(wanted.first()) && own.stream().allMatch(part::isAtHand);
        if (isAtHand || wanted.first() > newest.number() - NEWEST) {
            return Upstream.forAll(own, header -> outcome(header, part));
        }
        BlockRange range = BlockRange.around(wanted.first(), newest.number());
        List<BlockHeader> all = chain.headers(newest, range);
        requireUnpruned(all, part);
        List<Outcome<T>> fetched = Upstream.forAll(all, header -> outcome(header, part));
        int skipped = (int) (wanted.first() - range.first());
        return fetched.subList(skipped, skipped + own.size());
    }

    /** Nodes prune from the oldest block on, so the two ends of an old range tell whether to ask for the rest. */
    private <T> void requireUnpruned(List<BlockHeader> range, BlockFetcher<T> part) throws InterruptedException {
        List<BlockHeader> filled = range.stream()
                .filter(header -> !upstream.isNew(header.block().number()))
                .filter(header -> !Hex.hash(HeaderJson.of(header).path("transactionsRoot"))
                        .equals(AccountLeaf.EMPTY_ROOT))
                .toList();
        if (filled.size() > 2 && outcome(filled.getLast(), part).isPruned()) {
            Outcome<T> first = outcome(filled.getFirst(), part);
            if (first.isPruned()) {
                throw first.failure().orElseThrow();
            }
        }
    }

    private static <T> Outcome<T> outcome(BlockHeader header, BlockFetcher<T> part) throws InterruptedException {
        try {
            return new Outcome<>(Optional.of(part.get(header)), Optional.empty());
        } catch (RpcError e) {
            if (!BlockFetcher.willLast(e)) {
                throw e;
            }
            return new Outcome<>(Optional.empty(), Optional.of(e));
        }
    }

    /** Returns the block in an aligned range that has a transaction. */
    public Optional<BlockInfo> find(BlockInfo newest, BlockRange range, Bytes32 transaction)
            throws InterruptedException {
        upstream.setNewest(newest);
        List<Index> listed = chain.headers(newest, range).stream()
                .flatMap(header -> indexes.find(header.block().hash()).stream())
                .toList();
        if (listed.size() < range.size() || upstream.isNew(range.first())) {
            listed = toSearch(newest, range).stream().map(Index::of).toList();
        }
        return blocksWith(transaction, listed.stream()).findFirst();
    }

    /** Returns those blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
    public List<BlockInfo> findAtHand(Bytes32 transaction) {
        return blocksWith(transaction, indexes.all().stream()).toList();
    }

    private static Stream<BlockInfo> blocksWith(Bytes32 transaction, Stream<Index> listed) {
        return listed.filter(index -> index.transactions().contains(transaction))
                .map(Index::block);
    }
}

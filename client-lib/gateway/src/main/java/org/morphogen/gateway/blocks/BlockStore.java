package org.morphogen.gateway.blocks;

import com.google.common.util.concurrent.Striped;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Verified blocks and receipts. What is fetched depends on numbers of blocks alone: the newest few come one by one, all others
 * in whole aligned ranges with their receipts. Thread-safe.
 */
public final class BlockStore {
    /** Everybody asks for so many of the newest blocks. */
    private static final int NEWEST = 4;
    /** Some 100 MB on mainnet. */
    private static final int MAX_BLOCKS = 3 * BlockRange.ALIGNED;

    private final HeaderChain chain;
    private final Upstream upstream;
    private final AtomicLong newestNumber = new AtomicLong();
    private final Recent<Bytes32, VerifiedBlock> bodies = new Recent<>(2 * NEWEST);
    /** {@link #evict} keeps it below this bound. */
    private final Recent<Bytes32, BlockReceipts> blocks = new Recent<>(2 * MAX_BLOCKS);
    /** New blocks that could not be had. A wallet's polls must not ask again: they end when something is found. */
    private final Recent<Bytes32, Failure> failures = new Recent<>(2 * BlockRange.ALIGNED);
    /** The hashes of each block's transactions, which outlast the blocks, so that a search is not repeated. */
    private final Recent<Bytes32, Index> indexes;
    /** So that who wants a block while it is fetched waits for it. */
    private final Striped<Lock> fetching = Striped.lazyWeakLock(1 << 16);

    private record Index(BlockInfo block, List<Bytes32> transactions) {
        static Index of(VerifiedBlock block) {
            return new Index(
                    block.header().block(),
                    block.transactions().stream().map(Transaction::hash).toList());
        }
    }

    private record Failure(BlockHeader header, RpcError error) {}

    /** @param searchBlocks how far back transactions are looked for */
    public BlockStore(HeaderChain chain, Upstream upstream, int searchBlocks) {
        this.chain = chain;
        this.upstream = upstream;
        this.indexes = new Recent<>(2 * searchBlocks + MAX_BLOCKS);
    }

    /** Returns a block of the chain. */
    public VerifiedBlock block(BlockInfo newest, long number) throws InterruptedException {
        return number > newest.number() - NEWEST
                ? single(chain.header(newest, number))
                : withReceipts(newest, new BlockRange(number, number))
                        .getFirst()
                        .block();
    }

    /** Returns a block that tells nothing of the user. */
    public VerifiedBlock single(BlockHeader header) throws InterruptedException {
        Bytes32 hash = header.block().hash();
        return once(
                hash,
                () -> blocks.find(hash).map(BlockReceipts::block).or(() -> bodies.find(hash)),
                _ -> bodies.add(hash, upstream.block(header)));
    }

    /** Returns such a block with its receipts. */
    public BlockReceipts singleWithReceipts(BlockHeader header) throws InterruptedException {
        Bytes32 hash = header.block().hash();
        return once(hash, () -> blocks.find(hash), _ -> {
            Optional<Failure> failure = failures.find(hash).filter(one -> isNew(one.header()));
            if (failure.isPresent()) {
                throw failure.get().error();
            }
            return fetch(header);
        });
    }

    private BlockReceipts fetch(BlockHeader header) throws InterruptedException {
        Bytes32 hash = header.block().hash();
        try {
            Optional<VerifiedBlock> known = bodies.find(hash);
            VerifiedBlock block = known.isPresent() ? known.get() : upstream.block(header);
            BlockReceipts receipts = blocks.add(hash, upstream.receipts(block));
            indexes.add(hash, Index.of(block));
            evict(rangeOf(block.number()));
            return receipts;
        } catch (RpcError e) {
            if (isNew(header)) {
                failures.add(hash, new Failure(header, e));
            }
            throw e;
        }
    }

    /** Asks again for the new blocks that could not be had. Call it on a clock. */
    public void retry(BlockInfo newest) throws InterruptedException {
        newestNumber.set(newest.number());
        failures.removeIf(one ->
                !isNew(one.header()) || blocks.find(one.header().block().hash()).isPresent());
        var _ = Upstream.forAll(failures.all(), one -> {
            try {
                return Optional.of(fetch(one.header()));
            } catch (RpcError e) {
                return Optional.empty();
            }
        });
    }

    private boolean isNew(BlockHeader header) {
        return rangeOf(header.block().number()) >= oldestNewRange();
    }

    private long oldestNewRange() {
        return rangeOf(newestNumber.get() - BlockRange.ALIGNED + 1);
    }

    private static long rangeOf(long number) {
        return Math.floorDiv(number, BlockRange.ALIGNED);
    }

    /**
     * Whole ranges go, since a request for part of one would tell which part is wanted. The newest stay: fetching them again
     * when a transaction is found there would tell that moment.
     */
    private void evict(long growing) {
        List<BlockReceipts> all = blocks.all();
        all.stream()
                .map(one -> rangeOf(one.block().number()))
                .filter(range -> all.size() > MAX_BLOCKS && range < oldestNewRange() && range != growing)
                .findFirst()
                .ifPresent(range -> blocks.removeIf(one -> rangeOf(one.block().number()) == range));
    }

    private <T> T once(Bytes32 hash, Supplier<Optional<T>> kept, Upstream.Fetch<Bytes32, T> fetch)
            throws InterruptedException {
        Lock lock = fetching.get(hash);
        lock.lockInterruptibly();
        try {
            Optional<T> found = kept.get();
            return found.isPresent() ? found.get() : fetch.apply(hash);
        } finally {
            lock.unlock();
        }
    }

    /** Returns blocks of the chain that lie in one aligned range, oldest first. */
    public List<BlockReceipts> withReceipts(BlockInfo newest, BlockRange wanted) throws InterruptedException {
        newestNumber.set(newest.number());
        List<BlockReceipts> kept = chain.headers(newest, wanted).stream()
                .flatMap(header -> blocks.find(header.block().hash()).stream())
                .toList();
        if (kept.size() == wanted.size() && rangeOf(wanted.first()) >= oldestNewRange()) {
            return kept;
        }
        BlockRange fetched =
                wanted.first() > newest.number() - NEWEST ? wanted : BlockRange.around(wanted.first(), newest.number());
        return Upstream.forAll(chain.headers(newest, fetched), this::singleWithReceipts).stream()
                .filter(one -> wanted.contains(one.block().number()))
                .toList();
    }

    /** Returns the block in an aligned range that has a transaction. */
    public Optional<BlockInfo> find(BlockInfo newest, BlockRange range, Bytes32 transaction)
            throws InterruptedException {
        List<Index> listed = chain.headers(newest, range).stream()
                .flatMap(header -> indexes.find(header.block().hash()).stream())
                .toList();
        if (listed.size() < range.size()) {
            listed = withReceipts(newest, range).stream()
                    .map(one -> Index.of(one.block()))
                    .toList();
        }
        return blocksWith(transaction, listed.stream()).findFirst();
    }

    /** Returns those blocks with a transaction that were verified before, on the chain or not. Asks nobody. */
    public List<BlockInfo> findAtHand(Bytes32 transaction) {
        return blocksWith(
                        transaction,
                        Stream.concat(
                                indexes.all().stream(), bodies.all().stream().map(Index::of)))
                .toList();
    }

    private static Stream<BlockInfo> blocksWith(Bytes32 transaction, Stream<Index> listed) {
        return listed.filter(index -> index.transactions().contains(transaction))
                .map(Index::block);
    }
}

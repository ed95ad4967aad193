package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.coordinator.feed.block.HeaderRlp;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.probe.BlockSupply;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/**
 * The headers, bodies and receipts of the last {@value BlockSupply#SERVED_BLOCKS} blocks, and the access lists of the windows.
 * Each is fetched when it is first asked for. A block is fetched only under a hash that a view or a header of the chain has.
 *
 * <p>Recent blocks, which every wallet needs, have a cache and turns at the execution client of their own. So callers of old blocks
 * can neither evict nor delay them, and keep the execution client busy with one request at a time. Thread-safe.
 */
public final class ServedBlocks implements AutoCloseable {
    /** A wallet fetches up to 256 blocks, counted from a head that may be a few behind this party's. */
    static final int RECENT_BLOCKS = 256 + 32;

    /** Ordinary blocks under a gas limit of 200 million fill two thirds of this. */
    private static final long MAX_RECENT_BYTES = 160 << 20;

    private static final long MAX_OLD_BYTES = 32 << 20;

    /** Has room for the headers of all served blocks. */
    private static final long MAX_HEADER_BYTES = 16 << 20;

    private final CurrentWindows windows;
    private final WindowParts windowHeaders;
    private final WindowParts accessLists;

    /** By number: these blocks are before the windows, where no reorg is followed. */
    private final FetchCache<Long> earlierHeaders;

    private final Tier recent;
    private final Tier old;
    private long seenHead;
    private long seenGeneration;

    private record BlockId(long number, Bytes32 hash) {}

    private record Tier(FetchCache<BlockId> blocks, FeedPool feeds) {}

    /**
     * @param feeds opens a feed from the execution clients; empty if the party has none
     * @param kept where headers and access lists may be, beside the execution clients
     */
    public ServedBlocks(
            ViewSource views, Supplier<Optional<NodeFeed>> feeds, List<BlockSource> kept, MonotonicClock clock) {
        this(views, feeds, kept, clock, MAX_OLD_BYTES);
    }

    ServedBlocks(
            ViewSource views,
            Supplier<Optional<NodeFeed>> feeds,
            List<BlockSource> kept,
            MonotonicClock clock,
            long maxOldBytes) {
        this.windows = new CurrentWindows(views);
        this.windowHeaders = new WindowParts(WindowParts.Part.HEADER, feeds, kept, clock);
        this.accessLists = new WindowParts(WindowParts.Part.ACCESS_LIST, feeds, kept, clock);
        this.earlierHeaders = new FetchCache<>(MAX_HEADER_BYTES, clock);
        this.recent = new Tier(new FetchCache<>(MAX_RECENT_BYTES, clock), new FeedPool(2, feeds));
        this.old = new Tier(new FetchCache<>(maxOldBytes, clock), new FeedPool(1, feeds));
    }

    /** Whether a block is served, but is not one that every wallet needs. */
    public boolean isOld(long number) {
        return isOld(windows.get(), number);
    }

    private static boolean isOld(Windows now, long number) {
        return now.isAmongLast(BlockSupply.SERVED_BLOCKS, number)
                && !now.isAmongLast(RECENT_BLOCKS, number)
                && now.at(number).isEmpty();
    }

    /** Returns the RLP of the headers with these numbers, as far as they can be had, in any order. */
    public List<ByteString> headers(Set<Long> numbers) throws InterruptedException {
        Windows now = await(some -> numbers.stream()
                .allMatch(number -> number <= some.head() || !some.at(number).isEmpty()));
        Set<BlockInfo> listed = numbers.stream()
                .flatMap(number -> now.at(number).stream())
                .map(Windows.Listed::block)
                .collect(Collectors.toSet());
        List<ByteString> found = new ArrayList<>(windowHeaders.find(now, listed));
        for (Tier tier : List.of(recent, old)) {
            Set<Long> earlier = numbers.stream()
                    .filter(number -> isEarlier(now, number) && isOld(now, number) == tier.equals(old))
                    .collect(Collectors.toSet());
            found.addAll(earlierHeaders.getAll(earlier, headersBy(tier)).values());
        }
        return found;
    }

    /** Returns a block's compressed access list, if the block is in a window; no bytes if it is too long, or there is none. */
    public Optional<ByteString> accessList(Bytes32 hash) throws InterruptedException {
        Windows now = await(some -> some.find(hash).isPresent());
        Optional<Windows.Listed> listed = now.find(hash);
        return listed.isEmpty()
                ? Optional.empty()
                : accessLists.find(now, Set.of(listed.get().block())).stream().findFirst();
    }

    /** Returns a block and its receipts, compressed; empty if they cannot be had. */
    public Optional<ByteString> block(long number, Bytes32 hash) throws InterruptedException {
        BlockId id = new BlockId(number, hash);
        Optional<ByteString> cached =
                recent.blocks().cached(id).or(() -> old.blocks().cached(id));
        if (cached.isPresent()) {
            return cached;
        }
        Windows now = await(some -> some.find(hash).isPresent() || isBefore(some, number));
        Tier tier = isOld(now, number) ? old : recent;
        return isOnChain(now, id, tier)
                ? tier.blocks().get(id, _ -> tier.feeds().ask(feed -> fetch(feed, id)))
                : Optional.empty();
    }

    private static Map<BlockId, ByteString> fetch(NodeFeed feed, BlockId id) throws InterruptedException {
        return feed.rawBlock(id.number(), id.hash())
                .map(rlp -> Map.of(id, Gzip.pack(rlp)))
                .orElse(Map.of());
    }

    private boolean isOnChain(Windows now, BlockId id, Tier tier) throws InterruptedException {
        return isEarlier(now, id.number())
                ? earlierHeaders
                        .get(id.number(), headersBy(tier))
                        .map(RawBlock::hash)
                        .equals(Optional.of(id.hash()))
                : now.find(id.hash())
                        .filter(listed -> listed.block().number() == id.number())
                        .isPresent();
    }

    private static boolean isBefore(Windows now, long number) {
        return number < now.head() && now.at(number).isEmpty();
    }

    /** Whether a block is served although no window has it. */
    private static boolean isEarlier(Windows now, long number) {
        return isBefore(now, number) && now.isAmongLast(BlockSupply.SERVED_BLOCKS, number);
    }

    private static FetchCache.Fetcher<Long> headersBy(Tier tier) {
        return numbers -> {
            Map<Long, ByteString> found = new HashMap<>();
            tier.feeds()
                    .ask(feed -> feed.rawHeaders(numbers))
                    .values()
                    .forEach(rlp -> found.put(HeaderRlp.number(rlp), rlp));
            return found;
        };
    }

    private Windows await(Predicate<Windows> suffice) throws InterruptedException {
        Windows now = windows.await(suffice);
        keepUp(now);
        return now;
    }

    /** Moves the blocks that are no longer recent, and forgets headers that a new generation's chain may not have. */
    private synchronized void keepUp(Windows now) {
        if (now.head() != seenHead) {
            seenHead = now.head();
            recent.blocks()
                    .remove(id -> id.number() <= now.head() - RECENT_BLOCKS
                            && now.at(id.number()).isEmpty())
                    .forEach(old.blocks()::put);
        }
        if (now.view().getServing().getGeneration() != seenGeneration) {
            seenGeneration = now.view().getServing().getGeneration();
            earlierHeaders.remove(_ -> true);
        }
    }

    @Override
    public void close() {
        windowHeaders.close();
        accessLists.close();
        recent.feeds().close();
        old.feeds().close();
    }
}

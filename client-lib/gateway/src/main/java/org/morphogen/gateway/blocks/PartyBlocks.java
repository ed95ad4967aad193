package org.morphogen.gateway.blocks;

import com.google.common.math.IntMath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.server.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/**
 * The newest blocks with their receipts, from the parties. Every block is fetched and verified when it comes, while the wallet is
 * in use. Older ones come only as a suffix of the chain, whose length follows from the request. A block that could not be had
 * is asked for again on a clock, never by a request: so a party that spoils blocks does not see who needs them. Under cover
 * traffic, requests get only what is followed. Thread-safe.
 */
public final class PartyBlocks {
    /** The latest block, and those before it from which fees are suggested. */
    private static final int FOLLOWED = Tips.BLOCKS + 1;
    /** Some 100 MB of memory on mainnet. */
    static final int MAX_SUFFIX = 256;
    /** So many are kept until a longer suffix is asked for. One poll of a filter tells no more. */
    private static final int MIN_KEPT = 128;
    /** The latest block of a request may be so far behind the newest one, while a burst holds it. */
    private static final int SLACK = 8;

    private static final Duration FIRST_RETRY = Duration.ofSeconds(4);
    private static final int MAX_DOUBLINGS = 4;

    private final PartyHistory parties;
    private final HeaderChain chain;
    private final BlobPrices blobPrices;
    private final Optional<BlockStore> upstream;
    private final MonotonicClock clock;
    private final int reach;

    private final Map<Bytes32, BlockReceipts> blocks = new HashMap<>();
    private final Map<Bytes32, Attempt> attempts = new HashMap<>();
    /** The last range in which an own transaction was searched. */
    private final Recent<Bytes32, BlockReceipts> searched = new Recent<>(BlockRange.ALIGNED);

    /** The oldest block that is wanted in this spell of use. */
    private long first = Long.MAX_VALUE;

    private int kept = MIN_KEPT;
    /** The oldest block that {@link #follow} has last looked at. */
    private long oldestFollowed = Long.MAX_VALUE;
    /** When the following thread may look for headers again that it could not have. */
    private OptionalLong headersDue = OptionalLong.empty();

    /** The last attempt to fetch a block that is not at hand. */
    private record Attempt(long number, int count, long retryNanos, CompletableFuture<Void> end) {}

    /** @param upstream is asked for a block that neither party sends */
    public PartyBlocks(
            PartyHistory parties,
            HeaderChain chain,
            BlobPrices blobPrices,
            Optional<BlockStore> upstream,
            int searchBlocks,
            MonotonicClock clock) {
        this.parties = parties;
        this.chain = chain;
        this.blobPrices = blobPrices;
        this.upstream = upstream;
        this.clock = clock;
        this.reach = reach(searchBlocks);
    }

    /** Returns the length of the longest suffix. */
    public static int reach(int searchBlocks) {
        return Math.clamp(searchBlocks, FOLLOWED, MAX_SUFFIX);
    }

    int reach() {
        return reach;
    }

    boolean areServed() {
        return parties.chain().servesBlocks();
    }

    /**
     * Begins to fetch the blocks that are due, and returns when that will have ended. It never waits for a block, or a request
     * would ask for the next one first. One thread calls this, on a clock, while the wallet is in use.
     */
    public CompletableFuture<Void> follow(BlockInfo latest) throws InterruptedException {
        if (headersDue.stream().anyMatch(due -> clock.nanos() - due < 0)) {
            return CompletableFuture.completedFuture(null);
        }
        headersDue = OptionalLong.of(clock.nanos() + FIRST_RETRY.toNanos());
        long from = advanceTo(latest);
        if (chain.isCovered()) {
            chain.fetchFromParties(latest, from);
        }
        List<BlockHeader> headers = chain.headers(latest, new BlockRange(from, latest.number()));
        headersDue = OptionalLong.empty();
        evict(headers);
        return start(headers, true);
    }

    /** Notes that the wallet is not in use. The blocks that come meanwhile are not fetched afterwards. */
    public synchronized void rest() {
        first = Long.MAX_VALUE;
    }

    /** Returns the oldest of the blocks that are fetched whether or not a request needs them. */
    synchronized long followedFrom(BlockInfo latest) {
        return chain.isCovered() ? oldestFollowed : advanceTo(latest);
    }

    private synchronized long advanceTo(BlockInfo latest) {
        first = Math.min(first, latest.number() - FOLLOWED + 1);
        oldestFollowed = Math.max(0, Math.max(first, latest.number() - kept + 1));
        return oldestFollowed;
    }

    /** Returns the first block of the longest suffix. */
    synchronized long firstOfSuffix(BlockInfo latest) {
        return Math.max(chain.isCovered() ? oldestFollowed : 0, latest.number() - reach + 1);
    }

    private synchronized void evict(List<BlockHeader> followed) {
        long oldest = followed.getLast().block().number() - kept - SLACK;
        blocks.values().removeIf(one -> one.block().number() < oldest);
        attempts.values().removeIf(one -> one.number() < oldest);
        // Reorgs without end would leave ever more blocks at the same heights.
        if (blocks.size() + attempts.size() > MAX_SUFFIX + BlockRange.ALIGNED) {
            Set<Bytes32> hashes =
                    followed.stream().map(one -> one.block().hash()).collect(Collectors.toSet());
            blocks.keySet().retainAll(hashes);
            attempts.keySet().retainAll(hashes);
        }
    }

    /** Returns whether a block is in the longest suffix, or followed. */
    boolean reaches(BlockInfo latest, long number) {
        return (!chain.isCovered() && latest.number() - number < reach) || number >= followedFrom(latest);
    }

    /** Returns blocks that it {@link #reaches}, oldest first. */
    List<BlockReceipts> get(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        List<BlockHeader> headers = chain.headers(latest, wanted);
        if (!chain.isCovered()) {
            long from = widenTo(latest, wanted.first());
            var _ = start(chain.headers(latest, new BlockRange(from, latest.number())), false);
        }
        List<BlockReceipts> found = new ArrayList<>();
        for (BlockHeader header : headers) {
            SharedFetches.await(endOfAttempt(header));
            found.add(atHand(header).orElseThrow(() -> notSent(header, "They are asked again in the background.")));
        }
        return found;
    }

    /** Follows the shortest suffix that has a block, unless that is followed already. Returns the oldest that is followed. */
    private synchronized long widenTo(BlockInfo latest, long number) {
        if (number < followedFrom(latest)) {
            int depth = Math.toIntExact(latest.number() - number + 1);
            int suffix = Math.min(reach, Math.max(BlockRange.ALIGNED, IntMath.ceilingPowerOfTwo(depth)));
            first = Math.min(first, latest.number() - suffix + 1);
            kept = Math.max(kept, suffix);
        }
        return followedFrom(latest);
    }

    private synchronized CompletableFuture<Void> endOfAttempt(BlockHeader header) {
        Attempt attempt = attempts.get(header.block().hash());
        return attempt == null ? CompletableFuture.completedFuture(null) : attempt.end();
    }

    private synchronized Optional<BlockReceipts> atHand(BlockHeader header) {
        return Optional.ofNullable(blocks.get(header.block().hash()));
    }

    /** Returns the blocks that are at hand, on the chain or not. */
    synchronized List<BlockReceipts> atHand() {
        return List.copyOf(blocks.values());
    }

    /** Fetches those of these blocks that were never tried, on a thread that no caller can interrupt. */
    private synchronized CompletableFuture<Void> start(List<BlockHeader> headers, boolean retries) {
        long now = clock.nanos();
        CompletableFuture<Void> end = new CompletableFuture<>();
        List<BlockHeader> due = new ArrayList<>();
        for (BlockHeader header : headers.reversed()) {
            Bytes32 hash = header.block().hash();
            Attempt last = attempts.get(hash);
            boolean isDue = last == null || (retries && last.end().isDone() && now - last.retryNanos() >= 0);
            if (isDue && !blocks.containsKey(hash)) {
                int count = last == null ? 0 : last.count() + 1;
                long retry = now + (FIRST_RETRY.toNanos() << Math.min(count, MAX_DOUBLINGS));
                attempts.put(hash, new Attempt(header.block().number(), count, retry, end));
                due.add(header);
            }
        }
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Thread.ofVirtual().name("party-blocks").start(() -> {
            try {
                fetch(due, this::keep);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                end.complete(null);
            }
        });
        return end;
    }

    private synchronized void keep(BlockReceipts block) {
        blocks.put(block.block().hash(), block);
        attempts.remove(block.block().hash());
    }

    private void fetch(List<BlockHeader> headers, Consumer<BlockReceipts> keep) throws InterruptedException {
        List<BlockHeader> lacking = new CopyOnWriteArrayList<>(headers);
        parties.fetchBlocks(headers, (header, rlp) -> {
            try {
                keep.accept(BlockReceipts.ofRlp(header, rlp, blobPrices));
                return lacking.remove(header);
            } catch (IllegalArgumentException | RlpException e) {
                return false;
            }
        });
        if (upstream.isPresent()) {
            var _ = Upstream.forAll(lacking, header -> {
                try {
                    keep.accept(upstream.get().singleWithReceipts(header));
                    return true;
                } catch (RpcError e) {
                    return false;
                }
            });
        }
    }

    /**
     * Returns blocks of one aligned range that is older than any suffix, for a transaction that was pending when the wallet was
     * last in use. The parties see that range.
     */
    List<BlockReceipts> getOlder(BlockInfo latest, BlockRange wanted) throws InterruptedException {
        List<BlockHeader> headers = chain.headers(latest, BlockRange.around(wanted.first(), latest.number()));
        Map<Bytes32, BlockReceipts> found = new ConcurrentHashMap<>(searched.entries());
        List<BlockHeader> lacking = headers.stream()
                .filter(one -> !found.containsKey(one.block().hash()))
                .toList();
        fetch(
                lacking,
                block -> found.put(
                        block.block().hash(), searched.add(block.block().hash(), block)));
        return headers.stream()
                .filter(header -> wanted.contains(header.block().number()))
                .map(header -> Optional.ofNullable(found.get(header.block().hash()))
                        .orElseThrow(() -> notSent(header, "Ask again.")))
                .toList();
    }

    private RpcError notSent(BlockHeader header, String advice) {
        return RpcError.failed(
                "Neither party has sent block " + header.block().number() + " with receipts that fit its header"
                        + (upstream.isPresent() ? ", nor has --upstream. " : ". ") + advice
                        + " If it lasts, inform both operators; if the chain has had a fork, upgrade Morphogen.");
    }
}

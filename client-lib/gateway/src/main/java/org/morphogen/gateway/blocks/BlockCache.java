package org.morphogen.gateway.blocks;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.hash.Bytes32;

/**
 * Caches blocks from the upstream, in aligned ranges of 64. The cache evicts only whole ranges, because a partial
 * refetch would show the provider which blocks the user wants. The cache never evicts recent ranges, because a refetch
 * for the user's receipt would show the provider when the user's transaction was mined. Thread-safe.
 */
final class BlockCache {
    /** Estimates memory use: a mainnet block with its receipts takes about gasUsed / GAS_PER_BYTE bytes. */
    private static final int GAS_PER_BYTE = 64;

    private static final long MAX_OLD_BYTES = Runtime.getRuntime().maxMemory() / 3;
    /** Maximum number of cached blocks per range of 64 block numbers, with room for reorged blocks. */
    private static final int MAX_IN_RANGE = 2 * BlockRange.ALIGNED;

    private record Entry(VerifiedBlock block, Optional<BlockReceipts> receipts, long bytes) {}

    /** Cached ranges of 64 blocks, keyed by their first block number, in insertion order. */
    private final Map<Long, Recent<Bytes32, Entry>> ranges = new LinkedHashMap<>();

    private final int maxOldRanges;
    private final LongPredicate isRecent;

    /**
     * @param searchBlocks maximum number of consecutive blocks in a search for a transaction or logs. The cache has
     *     room for one such search, plus two 64-block ranges for misalignment and new blocks
     */
    BlockCache(int searchBlocks, LongPredicate isRecent) {
        this.maxOldRanges = Math.ceilDiv(searchBlocks, BlockRange.ALIGNED) + 2;
        this.isRecent = isRecent;
    }

    Optional<VerifiedBlock> body(BlockHeader header) {
        return find(header).map(Entry::block);
    }

    Optional<BlockReceipts> receipts(BlockHeader header) {
        return find(header).flatMap(Entry::receipts);
    }

    private synchronized Optional<Entry> find(BlockHeader header) {
        return Optional.ofNullable(ranges.get(rangeOf(header)))
                .flatMap(range -> range.find(header.block().hash()));
    }

    synchronized void add(VerifiedBlock block, Optional<BlockReceipts> receipts) {
        long growing = rangeOf(block.header());
        long gas = HeaderJson.number(block.header(), "gasUsed")
                .orElse(BigInteger.ZERO)
                .longValue();
        ranges.computeIfAbsent(growing, _ -> new Recent<>(MAX_IN_RANGE))
                .add(block.hash(), new Entry(block, receipts, gas / GAS_PER_BYTE));
        List<Long> old =
                ranges.keySet().stream().filter(first -> !isRecent.test(first)).toList();
        long bytes = old.stream().mapToLong(this::bytesOf).sum();
        int count = old.size();
        for (long first : old) {
            if (first != growing && (count > maxOldRanges || bytes > MAX_OLD_BYTES)) {
                bytes -= bytesOf(first);
                count--;
                ranges.remove(first);
            }
        }
    }

    private long bytesOf(long first) {
        return Optional.ofNullable(ranges.get(first)).stream()
                .flatMap(range -> range.all().stream())
                .mapToLong(Entry::bytes)
                .sum();
    }

    private static long rangeOf(BlockHeader header) {
        return header.block().number() - header.block().number() % BlockRange.ALIGNED;
    }
}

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
 * The upstream's blocks that are at hand, by aligned ranges. Whole ranges go, since a request for part of one would tell which
 * part is wanted. New ones stay: fetching them again when a transaction is found there would tell that moment. Thread-safe.
 */
final class KeptBlocks {
    /** On mainnet, a block with its receipts takes about a byte for so much gas. */
    private static final int GAS_PER_BYTE = 64;

    private static final long MAX_OLD_BYTES = Runtime.getRuntime().maxMemory() / 3;
    /** Leaves room for the blocks of other branches. */
    private static final int MAX_IN_RANGE = 2 * BlockRange.ALIGNED;

    private record Entry(VerifiedBlock block, Optional<BlockReceipts> receipts, long bytes) {}

    /** By their first blocks, in the order in which they came. */
    private final Map<Long, Recent<Bytes32, Entry>> ranges = new LinkedHashMap<>();

    private final int maxOldRanges;
    private final LongPredicate isNew;

    /** @param searchBlocks so many stay together, wherever they begin, and while a new range gets old */
    KeptBlocks(int searchBlocks, LongPredicate isNew) {
        this.maxOldRanges = Math.ceilDiv(searchBlocks, BlockRange.ALIGNED) + 2;
        this.isNew = isNew;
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
                ranges.keySet().stream().filter(first -> !isNew.test(first)).toList();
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

package org.morphogen.gateway.history;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.blocks.UpstreamFailure;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;

/**
 * Asks the upstream for all logs of one contract, in pages that end at multiples of a power of two. Their length follows from
 * what the upstream refuses, and from how many logs the contract has. Not thread-safe.
 */
final class LogPages {
    private static final long MAX_BLOCKS = 1 << 20;
    /** All of mainnet, in the pages of a provider that allows 2,000 blocks. */
    static final int MAX_PAGES = 1 << 15;
    /** A failure that names no limit is taken for one only down to this length. */
    private static final long MIN_GUESSED_BLOCKS = 1024;
    /** A timeout takes half a minute, so the next page is shorter than a half by this factor. */
    private static final long TIMEOUT_DIVISOR = 16;
    /** A quarter of the results that most providers allow. */
    private static final int FEW_LOGS = 2500;
    /** Some providers cut a result off at a multiple of this, without a word. */
    private static final int ROUND_COUNT = 1000;

    private final Upstream upstream;
    private final String address;
    private long blocks = MAX_BLOCKS;
    private long allowedBlocks = MAX_BLOCKS;

    LogPages(Upstream upstream, String address) {
        this.upstream = upstream;
        this.address = address;
    }

    /**
     * Returns the first page of these blocks.
     *
     * @param needed how many blocks the request still needs
     */
    LogCache.Page first(BlockRange range, long needed) throws InterruptedException {
        while (true) {
            requireFewPages(needed);
            BlockRange page = new BlockRange(range.first(), Math.min(range.first() | (blocks - 1), range.last()));
            long shorter = Long.highestOneBit(page.size() - 1);
            try {
                List<PublicLog> logs = upstream.logs(
                        sent -> PublicLog.allOf(sent, address, page),
                        Map.of("address", address, "fromBlock", Hex.of(page.first()), "toBlock", Hex.of(page.last())));
                if (logs.isEmpty() || logs.size() % ROUND_COUNT != 0 || page.size() == 1) {
                    if (logs.size() < FEW_LOGS && (page.last() + 1) % (2 * blocks) == 0) {
                        blocks = Math.min(2 * blocks, allowedBlocks);
                    }
                    return new LogCache.Page(page.last(), logs);
                }
            } catch (RpcError e) {
                if (!mayBeTooLong(page, e)) {
                    if (!UpstreamFailure.RATE_LIMIT.caused(e)) {
                        forgetLimits();
                    }
                    throw UpstreamFailure.PRUNED.caused(e)
                            ? RpcError.failed(e.text() + " If the contract was deployed after block " + page.first()
                                    + ", say when: --public-logs ADDRESS@BLOCK.")
                            : e;
                }
                if (UpstreamFailure.TOO_MANY_BLOCKS.caused(e)) {
                    allowedBlocks = shorter;
                } else if (UpstreamFailure.TIMEOUT.caused(e)) {
                    shorter = Math.max(shorter / TIMEOUT_DIVISOR, MIN_GUESSED_BLOCKS);
                }
            }
            blocks = shorter;
        }
    }

    private static boolean mayBeTooLong(BlockRange page, RpcError error) {
        return (page.size() > 1
                        && Stream.of(UpstreamFailure.TOO_LARGE, UpstreamFailure.TOO_MANY_BLOCKS)
                                .anyMatch(one -> one.caused(error)))
                || (page.size() > MIN_GUESSED_BLOCKS
                        && Stream.of(UpstreamFailure.TIMEOUT, UpstreamFailure.OTHER)
                                .anyMatch(one -> one.caused(error)));
    }

    /** After a failure, what looked like a limit may have been that failure, or may be raised. */
    private void forgetLimits() {
        allowedBlocks = MAX_BLOCKS;
        blocks = MAX_BLOCKS;
    }

    private void requireFewPages(long needed) {
        long allowed = allowedBlocks;
        if (needed / allowed > MAX_PAGES) {
            forgetLimits();
            throw RpcError.failed("--upstream searches fewer than " + 2 * allowed
                    + " blocks at a time, too few for these logs. Name another one, or the block of the contract's"
                    + " deployment: --public-logs ADDRESS@BLOCK.");
        }
    }
}

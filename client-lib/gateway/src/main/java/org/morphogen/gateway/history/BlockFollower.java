package org.morphogen.gateway.history;

import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.BlockStore;
import org.morphogen.snapshot.BlockInfo;

/**
 * Fetches every new block with its receipts while something is open, and on to the end of the next aligned range. So the
 * upstream does not see in which block something was found. One thread follows; any may keep it going.
 */
public final class BlockFollower {
    private final BlockStore store;
    private final AtomicLong until = new AtomicLong(-1);
    private long followed = -1;

    public BlockFollower(BlockStore store) {
        this.store = store;
    }

    /** Says that something is open at this block. */
    void keepGoing(BlockInfo latest) {
        long end = Math.ceilDiv(latest.number() + BlockRange.ALIGNED, BlockRange.ALIGNED) * BlockRange.ALIGNED;
        until.accumulateAndGet(end, Math::max);
    }

    /** Fetches the blocks that have come since the last call, if it is following. */
    public void follow(BlockInfo latest) throws InterruptedException {
        store.retry(latest, latest.number() <= until.get());
        long last = Math.min(latest.number(), until.get());
        // After a reorg, the same number is another block.
        long first = Math.max(Math.min(followed + 1, latest.number()), latest.number() - BlockRange.ALIGNED);
        if (followed >= 0) {
            // The newest come first, so a block that fails holds up no later range.
            for (BlockRange piece : new BlockRange(first, last).pieces().reversed()) {
                var _ = store.toSearch(latest, piece);
            }
        }
        followed = latest.number();
    }
}

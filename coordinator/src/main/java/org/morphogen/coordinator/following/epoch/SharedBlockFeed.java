package org.morphogen.coordinator.following.epoch;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.snapshot.BlockInfo;

/**
 * A feed of the chain's blocks that several threads can use. It is opened on first use, and serves one thread at a
 * time, in the order of their calls.
 */
final class SharedBlockFeed implements BlockFeed {
    private final Supplier<BlockFeed> opening;
    private final ReentrantLock lock = new ReentrantLock(true);
    private @Nullable BlockFeed opened;

    SharedBlockFeed(Supplier<BlockFeed> opening) {
        this.opening = opening;
    }

    @Override
    public FeedStep next(List<BlockInfo> applied, ChangeScope wanted, Duration wait) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            BlockFeed feed = opened;
            if (feed == null) {
                feed = opening.get();
                opened = feed;
            }
            return feed.next(applied, wanted, wait);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void reject(BlockInfo block) {
        tell(feed -> feed.reject(block));
    }

    @Override
    public void confirm(BlockInfo block) {
        tell(feed -> feed.confirm(block));
    }

    private void tell(Consumer<BlockFeed> verdict) {
        lock.lock();
        try {
            if (opened != null) {
                verdict.accept(opened);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (opened != null) {
                opened.close();
                opened = null;
            }
        } finally {
            lock.unlock();
        }
    }
}

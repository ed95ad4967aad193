package org.morphogen.coordinator.feed;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * Supplies the blocks of the chain that a party follows, one at a time and on request. The caller passes the blocks
 * that it has applied, so a feed need not remember them: after a restart, or with another feed of the same chain, the
 * next step still continues at the right block. A feed may read a few blocks ahead. Not thread-safe.
 */
public interface BlockFeed extends AutoCloseable {
    /**
     * Returns what the caller has to do next, such as to apply the next block or to undo some.
     *
     * @param applied the blocks already applied, oldest first, never empty; undoing can go back to the first one
     * @param scope which changes of a block to return
     * @param wait how long to wait for a newer block, and how long to retry while the source fails; a request that is
     *     in progress may take longer
     * @throws MorphogenException UNAVAILABLE if the source still fails after that time, or is behind the applied
     *     blocks; REQUEST_INVALID if it is a file that cannot be used. The next call starts afresh.
     */
    FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException;

    /**
     * Returns the number of the newest block of the party's execution client; empty if the blocks come from a file.
     *
     * @throws MorphogenException UNAVAILABLE if the client fails
     */
    default OptionalLong newestBlock() throws InterruptedException {
        return OptionalLong.empty();
    }

    /**
     * Reports that the changes recently returned for this block do not lead to its state root. The next call takes the
     * block from elsewhere, if there are several places, or repairs its trace.
     */
    default void reject(BlockInfo block) {}

    /** Reports that the changes recently returned for this block lead to its state root, so they can be kept. */
    default void confirm(BlockInfo block) {}

    /** Closes the feed's connections and files. */
    @Override
    void close();
}

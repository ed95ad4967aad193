package org.morphogen.coordinator.health.condition;

import java.util.OptionalLong;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the party's execution client for its newest block every few seconds, independently of the leader. So every
 * coordinator notices when the party falls behind, even if the leader hangs. Thread-safe.
 */
public final class NewestBlockWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NewestBlockWatch.class);

    private final BlockFeed feed;
    private volatile OptionalLong newest = OptionalLong.empty();

    /** Takes over the feed. */
    public NewestBlockWatch(BlockFeed feed) {
        this.feed = feed;
    }

    /**
     * Returns the number of the newest block; empty while the execution client does not answer, and for recorded
     * blocks.
     */
    public OptionalLong newest() {
        return newest;
    }

    /** Asks for the newest block. One thread calls this. */
    public void poll() throws InterruptedException {
        OptionalLong found = OptionalLong.empty();
        try {
            found = feed.newestBlock();
        } catch (MorphogenException e) {
            LOG.debug("The newest block is not known. {}", e.explain());
        } finally {
            newest = found;
        }
    }

    @Override
    public void close() {
        feed.close();
    }
}

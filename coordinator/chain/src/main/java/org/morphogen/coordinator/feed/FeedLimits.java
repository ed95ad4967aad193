package org.morphogen.coordinator.feed;

import java.time.Duration;

/**
 * Time and size limits for reading blocks from an execution client.
 *
 * @param requestTime timeout of a request to the client, the whole reply included
 * @param pollInterval time between two requests for a newer block
 * @param replyBytes maximum length of a reply, at least 1024
 * @param aheadBlocks number of blocks that are fetched at a time, 1 to 64; they wait in memory until the caller
 *     requests them
 */
public record FeedLimits(Duration requestTime, Duration pollInterval, long replyBytes, int aheadBlocks) {
    /** Limits that suit mainnet. */
    public static final FeedLimits DEFAULT =
            new FeedLimits(Duration.ofSeconds(60), Duration.ofMillis(50), 256L << 20, 4);

    private static final long MIN_REPLY_BYTES = 1024;
    private static final int MAX_AHEAD_BLOCKS = 64;

    public FeedLimits {
        if (!requestTime.isPositive() || !pollInterval.isPositive()) {
            throw new IllegalArgumentException("requestTime and pollInterval: must be more than 0");
        }
        if (replyBytes < MIN_REPLY_BYTES) {
            throw new IllegalArgumentException("replyBytes: must be at least " + MIN_REPLY_BYTES);
        }
        if (aheadBlocks < 1 || aheadBlocks > MAX_AHEAD_BLOCKS) {
            throw new IllegalArgumentException("aheadBlocks: must be 1 to " + MAX_AHEAD_BLOCKS);
        }
    }
}

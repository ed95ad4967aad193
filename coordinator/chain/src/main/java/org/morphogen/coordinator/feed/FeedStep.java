package org.morphogen.coordinator.feed;

import java.util.OptionalLong;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.snapshot.BlockInfo;

/** What the caller of a {@link BlockFeed} has to do next. */
public sealed interface FeedStep {
    /** Apply the next block. Its parent is the newest block applied so far. */
    record Append(BlockChanges changes) implements FeedStep {}

    /** Undo all applied blocks after {@code to}, which is the newest of them that is still on the chain. */
    record Undo(BlockInfo to) implements FeedStep {}

    /**
     * Give up, because none of the applied blocks is on the chain. Undoing blocks does not help; a newer snapshot is
     * needed.
     */
    record TooDeep(String why) implements FeedStep {}

    /**
     * Do nothing, because no newer block arrived before the timeout.
     *
     * @param newest timestamp of the newest block, in seconds since 1970; empty if unknown
     */
    record Nothing(OptionalLong newest) implements FeedStep {
        /** Creates the step without the timestamp of the newest block. */
        public Nothing() {
            this(OptionalLong.empty());
        }
    }
}

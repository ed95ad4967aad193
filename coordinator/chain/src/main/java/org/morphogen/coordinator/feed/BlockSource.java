package org.morphogen.coordinator.feed;

import java.util.Optional;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.snapshot.BlockInfo;

/** A place that keeps what blocks changed, and may lack some. Thread-safe. */
public interface BlockSource {
    /**
     * Returns what the block after this one changed; empty if this place does not have it. If there were several
     * because of a reorganisation, returns the one that came last.
     *
     * @throws org.morphogen.failure.MorphogenException if the place cannot be read
     */
    Optional<BlockChanges> after(BlockInfo parent);
}

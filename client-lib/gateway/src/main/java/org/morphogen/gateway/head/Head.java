package org.morphogen.gateway.head;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/**
 * The chain as the wallet sees it at one moment.
 *
 * @param window the blocks whose state can be read, oldest first. The sources of headers have vouched for the last one
 * @param latest one of them
 * @param time that of the latest block; empty if only parties that are not trusted could tell it
 */
public record Head(List<BlockInfo> window, BlockInfo latest, Optional<Instant> time) {
    public Head {
        window = List.copyOf(window);
    }

    BlockInfo newest() {
        return window.getLast();
    }

    /** Returns the same latest block in another window. */
    Head within(List<BlockInfo> other) {
        return new Head(other, latest, time);
    }
}

package org.morphogen.gateway.head;

import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/** Waits for one new latest block after another. Not thread-safe. */
public final class HeadChanges {
    private final ChainHead head;
    private Optional<BlockInfo> known = Optional.empty();

    public HeadChanges(ChainHead head) {
        this.head = head;
    }

    /** Returns the latest block once it is another one than last time, or after some seconds. */
    public Optional<BlockInfo> await() throws InterruptedException {
        known = head.awaitOther(known);
        return known;
    }
}

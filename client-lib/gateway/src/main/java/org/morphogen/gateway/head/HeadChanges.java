package org.morphogen.gateway.head;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.snapshot.BlockInfo;

/** Waits for one new latest block after another. Not thread-safe. */
public final class HeadChanges {
    private final ChainHead head;
    private final Supplier<Optional<BlockInfo>> view;
    private Optional<BlockInfo> known = Optional.empty();

    /** @param view {@link ChainHead#last} or {@link ChainHead#unheld} */
    public HeadChanges(ChainHead head, Function<ChainHead, Optional<BlockInfo>> view) {
        this.head = head;
        this.view = () -> view.apply(head);
    }

    /** Returns the latest block once it is another one than last time, or after some seconds. */
    public Optional<BlockInfo> await() throws InterruptedException {
        known = head.awaitOther(view, known);
        return known;
    }
}

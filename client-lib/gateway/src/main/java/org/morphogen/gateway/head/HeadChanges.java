package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.snapshot.BlockInfo;

/** Waits for one new latest block after another. Not thread-safe. */
public final class HeadChanges {
    private static final Duration MAX_WAIT = Duration.ofSeconds(4);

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
        return await(MAX_WAIT);
    }

    /** Does the same, but waits at most so long. */
    public Optional<BlockInfo> await(Duration maxWait) throws InterruptedException {
        known = head.awaitOther(view, known, maxWait);
        return known;
    }
}

package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.snapshot.BlockInfo;

/** Lets a thread wait for each change of the latest block. Not thread-safe. */
public final class HeadChanges {
    private static final Duration MAX_WAIT = Duration.ofSeconds(4);

    private final ChainHead head;
    private final Supplier<Optional<BlockInfo>> view;
    private Optional<BlockInfo> known = Optional.empty();

    /**
     * @param view selects the block to watch: {@link ChainHead#last} for the one to which the {@code latest} tag
     *     resolves, or {@link ChainHead#unheld} for the newest one polled
     */
    public HeadChanges(ChainHead head, Function<ChainHead, Optional<BlockInfo>> view) {
        this.head = head;
        this.view = () -> view.apply(head);
    }

    /** Waits up to a few seconds for a latest block other than the one last returned, and returns it. */
    public Optional<BlockInfo> await() throws InterruptedException {
        return await(MAX_WAIT);
    }

    /** Waits up to {@code maxWait} for a latest block other than the one last returned, and returns it. */
    public Optional<BlockInfo> await(Duration maxWait) throws InterruptedException {
        known = head.awaitOther(view, known, maxWait);
        return known;
    }
}

package org.morphogen.coordinator.following.epoch;

import java.time.Duration;
import java.util.Optional;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.Epoch;
import org.morphogen.snapshot.BlockInfo;

/**
 * The last delta that nodes refused, kept so that it can be sent again without being rebuilt. Now and then the block is
 * read from the chain again nevertheless, because the chain may have replaced it. Not thread-safe.
 */
final class RefusedDelta {
    /** How often a refused delta is sent again before its block is read from the chain again. */
    static final int MAX_RETRIES = 9;

    /**
     * Time after which a refused delta's block is read from the chain again even if retries are left. It matters when
     * nodes take long to refuse.
     */
    private static final Duration MAX_TIME_WITHOUT_CHAIN = Duration.ofSeconds(15);

    private Optional<Delta> delta = Optional.empty();
    private int retries;
    private long chainAskedNanos;

    void remember(Delta refused) {
        if (delta.isEmpty()) {
            chainAskedNanos = System.nanoTime();
        }
        delta = Optional.of(refused);
    }

    void forget() {
        delta = Optional.empty();
        retries = 0;
    }

    /**
     * Returns the refused delta if it continues epoch {@code head} and can be sent again; empty if the next block must
     * be read from the chain first.
     */
    Optional<Delta> retry(Epoch head) {
        long now = System.nanoTime();
        boolean early = retries < MAX_RETRIES && now - chainAskedNanos < MAX_TIME_WITHOUT_CHAIN.toNanos();
        Optional<Delta> next = basedOn(head).filter(_ -> early);
        if (next.isPresent()) {
            retries++;
        } else {
            retries = 0;
            chainAskedNanos = now;
        }
        return next;
    }

    /**
     * Returns the refused delta if it leads from epoch {@code head} to {@code block}, so that it need not be rebuilt.
     */
    Optional<Delta> leadingTo(Epoch head, BlockInfo block) {
        return basedOn(head).filter(known -> known.header().block().equals(block));
    }

    private Optional<Delta> basedOn(Epoch head) {
        return delta.filter(known -> known.header().parentDigest().equals(head.digest()));
    }
}

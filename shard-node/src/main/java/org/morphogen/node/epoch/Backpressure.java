package org.morphogen.node.epoch;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Holds new deltas back while old ones fill the heap or the log. Whoever needs the old ones can thus finish, however
 * fast blocks come. Thread-safe.
 */
record Backpressure(EpochTimeline timeline, DeltaLog log, LogLimits limits) {
    private static final long POLL_MILLIS = 10;

    /** Returns the exception BUSY while there is no room for another delta. */
    Optional<MorphogenException> refusal() {
        if (timeline.isFull()) {
            return Optional.of(FailureReason.BUSY.because("Old deltas fill this node's heap, so new blocks wait for a"
                    + " checkpoint, a copy or another reader to finish. If this persists, check the disk, or"
                    + " raise the heap and 'windowMemory'."));
        }
        if (limits.isFull(log.backlog(timeline.oldest().number()))) {
            return Optional.of(FailureReason.BUSY.because("This node's delta log is full, so new blocks wait until its"
                    + " chunks are loaded and checkpointed. If this persists, check the disk and the node's"
                    + " log, or raise 'deltaLog'."));
        }
        return Optional.empty();
    }

    /** Waits until there is room, the time is over, or this thread is interrupted. */
    void awaitRoom(Duration timeout) {
        try {
            for (long left = timeout.toMillis(); left > 0 && refusal().isPresent(); left -= POLL_MILLIS) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package org.morphogen.coordinator.feed.live;

import java.time.Duration;
import java.util.function.Consumer;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Backoff;

/** The time that one call of a {@code BlockFeed} may still spend on waiting and retries. */
final class RetryBudget {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private final long start = System.nanoTime();
    private final long nanos;

    /** An action that may fail temporarily. */
    interface Attempt<T> {
        T make() throws InterruptedException;
    }

    RetryBudget(Duration wait) {
        this.nanos = wait.compareTo(FOREVER) > 0 ? Long.MAX_VALUE : wait.toNanos();
    }

    /**
     * Sleeps for {@code time}, or for the rest of the budget if that is shorter. Returns false without sleeping if the
     * budget is used up.
     */
    boolean pause(Duration time) throws InterruptedException {
        long left = left();
        if (left <= 0) {
            return false;
        }
        Thread.sleep(Duration.ofNanos(Math.min(time.toNanos(), left)));
        return true;
    }

    /**
     * Repeats an action while it fails with UNAVAILABLE, with increasing pauses. Throws the last failure when the
     * budget is used up.
     */
    <T> T retry(Attempt<T> attempt) throws InterruptedException {
        return retry(attempt, _ -> {});
    }

    /** Repeats an action like {@link #retry(Attempt)}, and passes on each failure that it does not throw. */
    <T> T retry(Attempt<T> attempt, Consumer<MorphogenException> retried) throws InterruptedException {
        int failures = 0;
        while (true) {
            try {
                return attempt.make();
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.UNAVAILABLE || !pause(BACKOFF.after(++failures))) {
                    throw e;
                }
                retried.accept(e);
            }
        }
    }

    private long left() {
        return nanos - (System.nanoTime() - start);
    }
}

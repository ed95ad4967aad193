package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.time.Duration;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Backoff;

/** Counts failures in a row, and waits longer after each. Used by one thread. */
final class Retries {
    private static final int LONGEST_PAUSE_FACTOR = 64;

    private final Backoff backoff;
    private final int most;
    private int failures;

    /** Allows fewer than {@code most} failures in a row. */
    Retries(Duration firstPause, int most) {
        this.backoff = new Backoff(firstPause, firstPause.multipliedBy(LONGEST_PAUSE_FACTOR));
        this.most = most;
    }

    /** Forgets earlier failures, since data has arrived. */
    void begin() {
        failures = 0;
    }

    /** Waits before the next attempt. Fails with UNAVAILABLE after too many failures in a row. */
    void pauseAfter(IOException failure, String what) {
        if (++failures == most) {
            throw FailureReason.UNAVAILABLE
                    .because("Cannot download " + what + ": "
                            + failure.getClass().getSimpleName() + ", " + failure.getMessage()
                            + ". Rerun the command later; progress is kept.")
                    .causedBy(failure);
        }
        try {
            Thread.sleep(backoff.after(failures));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE
                    .because("The fetch was interrupted.")
                    .causedBy(e);
        }
    }
}

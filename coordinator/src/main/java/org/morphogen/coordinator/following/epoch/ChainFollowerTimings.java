package org.morphogen.coordinator.following.epoch;

import java.time.Duration;

/**
 * Pauses and timeouts of the thread that applies new blocks to a generation.
 *
 * @param blockWait how long one request for the next block waits until there is one
 * @param retryPause pause before a failed step is repeated
 * @param stragglerTimeout how long to wait for the remaining nodes once enough of them have applied a block
 */
record ChainFollowerTimings(Duration blockWait, Duration retryPause, Duration stragglerTimeout) {
    static final ChainFollowerTimings DEFAULT =
            new ChainFollowerTimings(Duration.ofSeconds(1), Duration.ofMillis(500), Duration.ofMillis(500));
}

package org.morphogen.coordinator.generation;

import java.time.Duration;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * Intervals and timeouts of a coordinator, above all of the leader.
 *
 * @param pollInterval pause between two requests for a node's status
 * @param pollDeadline time after which a node counts as not answering such a request
 * @param tick pause between two ticks of the leader's work
 * @param resendPause pause before a node gets the same command again
 * @param callDeadline deadline of a call to a node
 * @param placementTimeout how long a new generation waits for enough nodes, and for nodes to free what they should not
 *     hold, before it is placed or fails
 * @param awayTimeout how long a node may be unreachable before a publication replaces it or fails
 * @param problemTimeout how long a node may report a problem before a publication replaces it or fails
 * @param retiredGrace how long an earlier generation is still held after a newer one is served
 * @param loadTimeout how long a node that loads a generation may make no progress, before a publication replaces it or
 *     fails
 * @param healAfter how long a node may be away, or take no blocks, before others get its chunks
 * @param formerGrace how long a node keeps chunks that others have taken over, for clients that still ask it
 * @param otherPartyTimeout how long the other party's last view counts without a new one
 * @param clock measures the timeouts and the pauses; deadlines of calls are on the real clock
 */
public record LeaderTimings(
        Duration pollInterval,
        Duration pollDeadline,
        Duration tick,
        Duration resendPause,
        Duration callDeadline,
        Duration placementTimeout,
        Duration awayTimeout,
        Duration problemTimeout,
        Duration retiredGrace,
        Duration loadTimeout,
        Duration healAfter,
        Duration formerGrace,
        Duration otherPartyTimeout,
        MonotonicClock clock) {

    /** Clients see a newer view at once, and no lookup takes that long. */
    private static final Duration LONGEST_FORMER_GRACE = Duration.ofMinutes(1);

    /** Returns the timings that coordinators normally use; the parameters come from the coordinator's settings. */
    public static LeaderTimings standard(Duration retiredGrace, Duration loadTimeout, Duration healAfter) {
        return new LeaderTimings(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofMillis(250),
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                Duration.ofSeconds(15),
                Duration.ofSeconds(60),
                Duration.ofSeconds(15),
                retiredGrace,
                loadTimeout,
                healAfter,
                retiredGrace.compareTo(LONGEST_FORMER_GRACE) < 0 ? retiredGrace : LONGEST_FORMER_GRACE,
                Duration.ofSeconds(12),
                MonotonicClock.SYSTEM);
    }
}

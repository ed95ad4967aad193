package org.morphogen.gateway.head;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Decides whether a block is fresh enough to serve as {@code latest}. The block must be neither too old nor too far
 * behind a source of headers. Thread-safe.
 */
record Freshness(HeaderTrust trust, Duration maxAge) {
    /**
     * The {@code latest} block is stale if it lags a source of headers by more than this many blocks, or if a source
     * lags the parties by at least this many.
     */
    static final int MAX_LAG = 8;
    /** Number of blocks behind the head at which the parties usually stop serving a block's state. */
    static final int STATE_WINDOW_BLOCKS = 32;

    /** Returns an error message if the parties' latest block is too old, or too far behind a source of headers. */
    Optional<String> staleness(Head head, Instant now) {
        long number = head.latest().number();
        long behind = trust.newestNumber() - number;
        if (behind > MAX_LAG) {
            return Optional.of(
                    "The latest block, " + number + ", is " + behind + " blocks behind the source of headers:"
                            + " a party lags, or answers too slowly. If it persists, inform both operators.");
        }
        if (maxAge.isZero()) {
            return Optional.empty();
        }
        if (head.time().isEmpty()) {
            return Optional.of(
                    "The age of block " + number + " is unknown: the parties do not serve its header, and the"
                            + " source of headers gives no timestamp. Add --upstream URL.");
        }
        return head.time()
                .filter(time -> time.isBefore(now.minus(maxAge)))
                .map(time -> "The latest block, " + number + ", is dated " + time.truncatedTo(ChronoUnit.SECONDS)
                        + ", more than " + maxAge.toSeconds() + " s ago by this machine's clock, which says "
                        + now.truncatedTo(ChronoUnit.SECONDS) + ". If that is wrong, correct the clock. Otherwise the"
                        + " chain, a party or the source of headers has stalled.");
    }
}

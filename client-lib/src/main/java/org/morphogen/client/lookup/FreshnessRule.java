package org.morphogen.client.lookup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Decides whether a block is fresh enough to count as the latest. It must be neither too old nor too far behind a source
 * of headers.
 *
 * @param maxAge zero for no limit
 * @param ifAgeIsUnknown the sentence that tells the user what to do about a block without a time
 */
public record FreshnessRule(Duration maxAge, String ifAgeIsUnknown) {
    /** The latest block is stale if it lags a source of headers by more than this many blocks. */
    public static final int MAX_LAG = 8;

    /**
     * Returns why a block is stale; empty if it is fresh.
     *
     * @param sourceNumber the newest block of the source of headers; 0 if there is none
     */
    public Optional<String> staleness(long number, Optional<Instant> time, long sourceNumber, Instant now) {
        long behind = sourceNumber - number;
        if (behind > MAX_LAG) {
            return Optional.of(
                    "The latest block, " + number + ", is " + behind + " blocks behind the source of headers:"
                            + " a party lags, or answers too slowly. If it persists, inform both operators.");
        }
        if (maxAge.isZero()) {
            return Optional.empty();
        }
        if (time.isEmpty()) {
            return Optional.of(
                    "The age of block " + number + " is unknown: the parties do not serve its header, and the"
                            + " source of headers gives no timestamp. " + ifAgeIsUnknown);
        }
        return time.filter(known -> Duration.between(known, now).compareTo(maxAge) > 0)
                .map(known -> "The latest block, " + number + ", is dated " + known.truncatedTo(ChronoUnit.SECONDS)
                        + ", more than " + maxAge.toSeconds() + " s ago by this machine's clock, which says "
                        + now.truncatedTo(ChronoUnit.SECONDS) + ". If that is wrong, correct the clock. Otherwise a"
                        + " party is still catching up, or the chain, a party or the source of headers has stalled.");
    }
}

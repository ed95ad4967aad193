package org.morphogen.gateway.head;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides whether a block may be called the latest. Thread-safe. */
record Freshness(HeaderTrust trust, Duration maxAge, int maxLag) {
    /** How many blocks the latest one may be behind a source of headers. A source must be closer than this to the parties. */
    static final int MAX_LAG = 8;
    /** So many blocks behind the newest one, a block has left the usual window. */
    static final int GONE_DEPTH = 32;

    /** Under cover traffic, both limits allow for the ticks in which the latest block stands still, and the one that moves it. */
    static Freshness of(HeaderTrust trust, HeadSettings settings) {
        Duration maxAge = settings.maxAge();
        return settings.cover()
                .map(tick -> new Freshness(
                        trust,
                        maxAge.isZero() ? maxAge : maxAge.plus(tick.multipliedBy(HeadSettings.COVER_TICKS + 1)),
                        MAX_LAG + GONE_DEPTH))
                .orElseGet(() -> new Freshness(trust, maxAge, MAX_LAG));
    }

    /** Returns why a head's latest block is refused at this time, if it is. */
    Optional<String> staleness(Head head, Instant now) {
        long number = head.latest().number();
        long behind = trust.newestNumber() - number;
        if (behind > maxLag) {
            return Optional.of(
                    "The latest block, " + number + ", is " + behind + " blocks behind the source of headers:"
                            + " a party lags, or answers too slowly. If that lasts, inform both operators.");
        }
        if (maxAge.isZero()) {
            return Optional.empty();
        }
        if (head.time().isEmpty()) {
            return Optional.of(
                    "The age of block " + number + " is unknown: the parties do not serve its header, and the"
                            + " source of headers does not tell its time. Add --upstream URL.");
        }
        return head.time()
                .filter(time -> time.isBefore(now.minus(maxAge)))
                .map(time -> "The latest block, " + number + ", is of " + time + ", more than " + maxAge.toSeconds()
                        + " s ago: the chain, a party or the source of headers stands still, or this machine's clock is"
                        + " wrong. For a test chain, add --max-age 0.");
    }
}

package org.morphogen.party.acme;

import java.time.Duration;
import java.time.Instant;

/** A span of the wall clock. It has a start, so that it does not last for years when a wrong clock is set back. */
record Pause(long startMillis, long endMillis) {
    static final Pause NONE = new Pause(0, 0);

    /** A small correction of the clock does not end a pause. */
    private static final Duration MAX_CORRECTION = Duration.ofMinutes(1);

    static Pause of(Instant start, Duration length) {
        return length.isPositive()
                ? new Pause(start.toEpochMilli(), start.plus(length).toEpochMilli())
                : NONE;
    }

    boolean covers(Instant now) {
        return startMillis <= now.plus(MAX_CORRECTION).toEpochMilli() && now.toEpochMilli() < endMillis;
    }
}

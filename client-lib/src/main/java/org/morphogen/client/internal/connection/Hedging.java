package org.morphogen.client.internal.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when a query that one replica has not answered goes to the next one too ("Hedging" in docs/protocol/lookups.md). Each party has
 * its own, which knows only how long that party took for queries whose sizes it saw. Thread-safe.
 */
public final class Hedging {
    /** Times are rounded up to this, so that the moment of a hedge says little of the client's own speed. */
    private static final long STEP_MILLIS = 250;

    private static final int TIMES_USUAL = 3;
    private static final int DEADLINE_PER_MARGIN = 30;
    /** Both parties' traffic on a line of 8 Mbit/s. */
    private static final int SLOW_LINE_BYTES_PER_MILLI = 500;

    private static final int QUERIES_PER_HEDGE = 10;
    private static final int FIRST_HEDGES = 8;
    private static final int MAX_SHAPES = 1024;

    private final long marginMillis;
    private final Map<Shape, Long> usualMillis = new HashMap<>();
    /** Counts queries; a hedge uses up {@value #QUERIES_PER_HEDGE}. */
    private int allowance = FIRST_HEDGES * QUERIES_PER_HEDGE;

    /**
     * What the time of a query depends on.
     *
     * @param bytes of the query and its answer
     */
    public record Shape(String table, long bytes) {}

    /** @param deadline of a lookup; a client that has set a long one hedges late */
    public Hedging(Duration deadline) {
        this.marginMillis = deadline.toMillis() / DEADLINE_PER_MARGIN;
    }

    /** Counts a new query, and returns after how many milliseconds without an answer it may be hedged. */
    public synchronized long begin(Shape shape) {
        allowance = Math.min(allowance + 1, FIRST_HEDGES * QUERIES_PER_HEDGE);
        Long usual = usualMillis.get(shape);
        return usual == null
                ? 2 * marginMillis + shape.bytes() / SLOW_LINE_BYTES_PER_MILLI
                : Math.max(TIMES_USUAL * usual, usual + marginMillis);
    }

    /** Returns whether a query may be hedged, and counts it then. */
    public synchronized boolean tryHedge() {
        boolean allowed = allowance >= QUERIES_PER_HEDGE;
        if (allowed) {
            allowance -= QUERIES_PER_HEDGE;
        }
        return allowed;
    }

    /** Notes how long a replica took. The usual time falls at once, since a first answer includes the connection's handshake. */
    public synchronized void answered(Shape shape, long millis) {
        if (usualMillis.size() >= MAX_SHAPES) {
            usualMillis.clear();
        }
        usualMillis.merge(
                shape, roundedUp(millis), (usual, now) -> now < usual ? now : roundedUp((3 * usual + now) / 4));
    }

    private static long roundedUp(long millis) {
        return STEP_MILLIS * Math.max(1, Math.ceilDiv(millis, STEP_MILLIS));
    }
}

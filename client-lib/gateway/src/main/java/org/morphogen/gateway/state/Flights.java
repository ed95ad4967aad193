package org.morphogen.gateway.state;

/**
 * Counts the waves (batches of PIR lookups) of one burst that are on their way. The servers see all that it counts. Not
 * thread-safe.
 */
final class Flights {
    /** A wave's first round trip has most of its upload. With two in it at once, the uplink works during their pauses. */
    private static final int MAX_IN_FIRST_ROUND_TRIP = 2;
    /** Bounds the memory, and the work that a party which withholds answers is sent. */
    private static final int MAX_IN_FLIGHT = 4;

    private int count;
    private int inFirstRoundTrip;
    private boolean mayOverlap = true;

    int count() {
        return count;
    }

    boolean hasRoom() {
        return mayOverlap && count < MAX_IN_FLIGHT && inFirstRoundTrip < MAX_IN_FIRST_ROUND_TRIP;
    }

    void begin() {
        count++;
        inFirstRoundTrip++;
    }

    void beginSecondRoundTrip() {
        inFirstRoundTrip = Math.max(0, inFirstRoundTrip - 1);
    }

    void end() {
        count--;
        inFirstRoundTrip = Math.min(inFirstRoundTrip, count);
    }

    /** From now on, waves leave one at a time. A refusal then counts once, and no wave is under way during a restart. */
    void stopOverlap() {
        mayOverlap = false;
    }
}

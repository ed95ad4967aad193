package org.morphogen.coordinator.following.delta;

/**
 * Limits for reading and caching a table's rows while a delta is planned. They affect time and memory, not the delta.
 *
 * @param placesPerCall maximum number of rows in one call to the reader
 * @param cachedRows maximum number of cached rows; at least {@code placesPerCall}
 * @param prefetchRounds how often rows are fetched for all new keys together before the keys are inserted one by one
 */
record PlanningBounds(int placesPerCall, int cachedRows, int prefetchRounds) {
    private static final long CACHE_BYTES = 128L << 20;

    /** Bytes that a cached row needs besides its content: array header, place, and entry and slot in the map. */
    private static final int OVERHEAD_PER_ROW = 112;

    /**
     * Each round fetches rows one step further away. The longest eviction path measured at load 0.91 has 10 steps; rows
     * beyond the last round are fetched for each key on its own.
     */
    private static final int PREFETCH_ROUNDS = 12;

    PlanningBounds {
        if (placesPerCall < 1 || cachedRows < placesPerCall || prefetchRounds < 0) {
            throw new IllegalArgumentException("planning bounds: out of range");
        }
    }

    /** Returns the default limits: as many rows in a call as a reader accepts, and a cache of 128 MiB. */
    static PlanningBounds defaults(int rowBytes) {
        long cachedRows = CACHE_BYTES / (rowBytes + OVERHEAD_PER_ROW);
        return new PlanningBounds(
                (int) Math.min(RowReader.MAX_PLACES, cachedRows), Math.toIntExact(cachedRows), PREFETCH_ROUNDS);
    }
}

package org.morphogen.gateway.state;

import com.google.common.collect.ImmutableSortedSet;
import org.morphogen.client.proof.WaveShape;

/**
 * The fixed sizes and timings to which waves (batches of PIR lookups) are padded. The servers can see which one is
 * used.
 */
enum Shape {
    SMALL(new WaveShape(8, 8, 0), 4, 2),
    SMALL_WITH_CODE(new WaveShape(4, 4, 1), 8, 2),
    LARGE(new WaveShape(16, 32, 0), 1, 6),
    LARGE_WITH_CODE(new WaveShape(16, 32, 8), 4, 12),
    PORTFOLIO(new WaveShape(16, 256, 0), 1, 6);

    private static final ImmutableSortedSet<Integer> LENGTHS =
            ImmutableSortedSet.of(1, 2, 4, 8, 12, 16, 24, 32, 48, 64);
    /**
     * Bulk reads are padded in finer steps: each wave of 256 slot lookups takes seconds on a home connection, so
     * rounding 5 waves up to 8 would cost too much.
     */
    private static final ImmutableSortedSet<Integer> PORTFOLIO_LENGTHS = ImmutableSortedSet.of(1, 2, 4, 5, 6, 8);

    @SuppressWarnings("ImmutableEnumChecker") // WaveShape is an immutable record.
    final WaveShape capacity;

    /** Minimum number of waves (batches of PIR lookups) sent for a first-time call. */
    final int minLength;
    /**
     * Interval between two waves of PIR lookups, in multiples of {@code roundPause}. Calls execute speculatively during
     * it.
     */
    final int gap;

    Shape(WaveShape capacity, int minLength, int gap) {
        this.capacity = capacity;
        this.minLength = minLength;
        this.gap = gap;
    }

    static Shape of(boolean isLarge, boolean hasCode) {
        return isLarge ? (hasCode ? LARGE_WITH_CODE : LARGE) : (hasCode ? SMALL_WITH_CODE : SMALL);
    }

    boolean hasCode() {
        return capacity.codes() > 0;
    }

    boolean isSmall() {
        return this == SMALL || this == SMALL_WITH_CODE;
    }

    /**
     * Returns the allowed numbers of waves (batches of PIR lookups) in a burst. A burst is padded up to one of them.
     */
    ImmutableSortedSet<Integer> lengths() {
        return this == PORTFOLIO ? PORTFOLIO_LENGTHS : LENGTHS;
    }

    /**
     * Returns whether calls that need the batch size {@code other} may join a running burst of lookups with this batch
     * size.
     */
    boolean covers(Shape other) {
        if (this == PORTFOLIO || other == PORTFOLIO) {
            return this == other;
        }
        return (other.isSmall() || !isSmall()) && (hasCode() || !other.hasCode());
    }
}

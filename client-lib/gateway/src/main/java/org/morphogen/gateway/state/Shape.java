package org.morphogen.gateway.state;

import com.google.common.collect.ImmutableSortedSet;
import org.morphogen.client.proof.WaveShape;

/** The shapes of bursts that the parties can see. */
enum Shape {
    SMALL(new WaveShape(8, 8, 0), 4, 2),
    SMALL_NEW(new WaveShape(4, 4, 1), 8, 2),
    LARGE(new WaveShape(16, 32, 0), 1, 6),
    LARGE_NEW(new WaveShape(16, 32, 8), 4, 12),
    PORTFOLIO(new WaveShape(16, 256, 0), 1, 6);

    private static final ImmutableSortedSet<Integer> LENGTHS =
            ImmutableSortedSet.of(1, 2, 4, 8, 12, 16, 24, 32, 48, 64);
    /** A wave of this shape takes seconds on a home line, so padding to 8 would cost too much. */
    private static final ImmutableSortedSet<Integer> PORTFOLIO_LENGTHS = ImmutableSortedSet.of(1, 2, 4, 5, 6, 8);

    @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
    final WaveShape places;

    /** The waves that a new call gets at least. */
    final int leastLength;
    /** Round pauses between two waves: the time in which calls run ahead. */
    final int gap;

    Shape(WaveShape places, int leastLength, int gap) {
        this.places = places;
        this.leastLength = leastLength;
        this.gap = gap;
    }

    static Shape of(boolean isLarge, boolean hasCode) {
        return isLarge ? (hasCode ? LARGE_NEW : LARGE) : (hasCode ? SMALL_NEW : SMALL);
    }

    boolean hasCode() {
        return places.codes() > 0;
    }

    boolean isSmall() {
        return this == SMALL || this == SMALL_NEW;
    }

    /** Returns the numbers of waves that a burst may have. */
    ImmutableSortedSet<Integer> lengths() {
        return this == PORTFOLIO ? PORTFOLIO_LENGTHS : LENGTHS;
    }

    /** Returns whether calls that would get the other shape may join a burst of this one. */
    boolean covers(Shape other) {
        if (this == PORTFOLIO || other == PORTFOLIO) {
            return this == other;
        }
        return (other.isSmall() || !isSmall()) && (hasCode() || !other.hasCode());
    }
}

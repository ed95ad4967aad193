package org.morphogen.gateway.state;

import java.util.Objects;

/**
 * A run of equally sized waves (padded batches of PIR lookups) within a burst. Its length can grow but never shrinks,
 * so the servers cannot tell when the user's RPC calls were answered. Not thread-safe.
 */
final class BurstPart {
    private final Shape shape;
    private final int maxLength;
    private int length;
    private int reserved;

    BurstPart(Demand demand, int maxLength) {
        this.shape = demand.shape();
        this.maxLength = Math.min(maxLength, shape.lengths().last());
        reserve(demand);
    }

    Shape shape() {
        return shape;
    }

    int length() {
        return length;
    }

    boolean canGrow() {
        return length < maxLength;
    }

    boolean hasRoom(Demand demand, int sent) {
        return shape.covers(demand.shape()) && Math.max(sent + 1, reserved + demand.wavesIn(shape)) <= maxLength;
    }

    /**
     * Reserves waves for further RPC calls, even if the planned waves have spare room. The servers thus cannot infer
     * from the length how soon earlier calls were answered.
     */
    void reserve(Demand demand) {
        reserved = Math.min(reserved + demand.wavesIn(shape), maxLength);
        length = Math.max(length, Objects.requireNonNull(shape.lengths().ceiling(reserved)));
    }

    /** Raises the length by one step of a fixed scale (1, 2, 4, ...). */
    void grow() {
        length = Objects.requireNonNull(shape.lengths().higher(length));
        reserved = length;
    }
}

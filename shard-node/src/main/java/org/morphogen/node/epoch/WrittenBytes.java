package org.morphogen.node.epoch;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts what a node has written for all its generations since it started.
 *
 * @param deltas bytes of the deltas' records in the delta log
 * @param checkpoints bytes of rows in checkpoints, failed ones included
 */
public record WrittenBytes(LongAdder deltas, LongAdder checkpoints) {
    /** Starts at zero. */
    public WrittenBytes() {
        this(new LongAdder(), new LongAdder());
    }
}

package org.morphogen.node.forward;

import java.util.concurrent.atomic.LongAdder;

/**
 * What a node counts of forwarded queries and plain reads. Thread-safe.
 *
 * @param sent subqueries that it has sent to other nodes
 * @param received subqueries that others have sent to it
 * @param retried subqueries that it has asked of a further holder
 */
public record ForwardCounts(LongAdder sent, LongAdder received, LongAdder retried) {
    public ForwardCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }
}

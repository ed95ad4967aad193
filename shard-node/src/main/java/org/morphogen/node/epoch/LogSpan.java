package org.morphogen.node.epoch;

/** The length of a part of the delta log. */
record LogSpan(long bytes, long epochs) {
    static final LogSpan NONE = new LogSpan(0, 0);
}

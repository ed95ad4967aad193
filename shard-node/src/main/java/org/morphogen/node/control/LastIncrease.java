package org.morphogen.node.control;

/** Notes when a counter was last seen to grow. A time, unlike a count, means the same to a new leader and after a restart. Thread-safe. */
final class LastIncrease {
    private long seen;
    private long millis;

    /** Takes the counter's value, and returns milliseconds since 1970; 0 if it has never grown. */
    synchronized long millis(long count) {
        if (count > seen) {
            seen = count;
            millis = System.currentTimeMillis();
        }
        return millis;
    }
}

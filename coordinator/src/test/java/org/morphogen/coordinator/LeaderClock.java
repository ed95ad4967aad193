package org.morphogen.coordinator;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * The clock of the coordinators in a test. On it a timeout is longer than any test, so a busy machine lets none expire. A
 * test that is about one has the clock skip ahead, by a share of it for each poll of the nodes.
 */
final class LeaderClock implements MonotonicClock {
    static final Duration TIMEOUT = Duration.ofHours(1);
    /** So that the leader has fresh news of all nodes before it gives up. */
    private static final int POLLS_FOR_A_TIMEOUT = 8;

    private final AtomicLong skippedNanos = new AtomicLong();
    private volatile boolean skipping;

    @Override
    public long nanos() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time);
        if (skipping && Thread.currentThread().getName().equals("node-watch")) {
            skippedNanos.addAndGet(TIMEOUT.toNanos() / POLLS_FOR_A_TIMEOUT);
        }
    }

    <T> T skipWhile(Supplier<T> waiting) {
        skipping = true;
        try {
            return waiting.get();
        } finally {
            skipping = false;
        }
    }
}

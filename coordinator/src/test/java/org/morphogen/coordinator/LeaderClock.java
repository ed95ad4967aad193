package org.morphogen.coordinator;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/**
 * The clock of the coordinators in a test. On it a timeout is longer than any test, so a busy machine lets none expire. A
 * test that is about one has the clock skip ahead, in steps. Each step waits until all nodes have answered a poll and
 * the leader has read the time, so a busy machine slows the clock down too.
 */
final class LeaderClock implements MonotonicClock {
    static final Duration TIMEOUT = Duration.ofHours(1);
    /** So that the leader has fresh news of all nodes before it gives up. */
    private static final int POLLS_FOR_A_TIMEOUT = 8;

    private static final Duration PAUSE = Duration.ofMillis(5);

    private final AtomicLong skippedNanos = new AtomicLong();
    private final AtomicLong leaderReadings = new AtomicLong();

    @Override
    public long nanos() {
        if (Thread.currentThread().getName().startsWith("leader-term-")) {
            leaderReadings.incrementAndGet();
        }
        return System.nanoTime() + skippedNanos.get();
    }

    <T> T skipWhile(List<FakeNode> nodes, Supplier<T> waiting) {
        try (PeriodicTask _ = PeriodicTask.start("clock-steps", MonotonicClock.SYSTEM, PAUSE, () -> step(nodes))) {
            return waiting.get();
        }
    }

    private void step(List<FakeNode> nodes) throws InterruptedException {
        for (BooleanSupplier polled : nodes.stream().map(FakeNode::nextPoll).toList()) {
            await(polled);
        }
        long before = leaderReadings.get();
        await(() -> leaderReadings.get() > before);
        skippedNanos.addAndGet(TIMEOUT.toNanos() / POLLS_FOR_A_TIMEOUT);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(PAUSE);
        }
    }
}

package org.morphogen.runtime.lifecycle;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a step on a thread of its own, with a fixed delay between two steps. A step that throws is logged, and the next
 * one follows. Thread-safe.
 */
public final class PeriodicTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Thread thread;
    private volatile boolean closed;

    @FunctionalInterface
    public interface Step {
        void run() throws InterruptedException;
    }

    private PeriodicTask(String name, MonotonicClock clock, Duration firstDelay, Duration delay, Step step) {
        thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> repeat(clock, firstDelay, delay, step));
    }

    /** Runs the first step at once. */
    public static PeriodicTask start(String name, MonotonicClock clock, Duration delay, Step step) {
        return start(name, clock, Duration.ZERO, delay, step);
    }

    /** Runs the first step after {@code firstDelay}. */
    public static PeriodicTask start(
            String name, MonotonicClock clock, Duration firstDelay, Duration delay, Step step) {
        PeriodicTask task = new PeriodicTask(name, clock, firstDelay, delay, step);
        task.thread.start();
        return task;
    }

    private void repeat(MonotonicClock clock, Duration firstDelay, Duration delay, Step step) {
        for (Duration pause = firstDelay; !closed; pause = delay) {
            try {
                clock.sleep(pause);
                step.run();
            } catch (InterruptedException e) {
                LOG.debug("Task {} was interrupted", thread.getName());
            } catch (RuntimeException e) {
                if (!closed) {
                    LOG.error("Task {} failed and will be retried", thread.getName(), e);
                }
            }
        }
    }

    /** Interrupts the step that runs, and waits a short time for it, so that what it uses can be closed next. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (!thread.join(CLOSE_TIMEOUT)) {
                LOG.warn("Task {} did not stop in time", thread.getName());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

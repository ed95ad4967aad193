package org.morphogen.runtime.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
    private static final Duration FIRST = Duration.ofHours(1);
    private static final Duration DELAY = Duration.ofDays(1);

    private final SteppedClock clock = new SteppedClock();
    private final AtomicInteger steps = new AtomicInteger();

    @Test
    void runsOneStepAfterEachDelay() throws InterruptedException {
        try (PeriodicTask _ = PeriodicTask.start("test", clock, FIRST, DELAY, steps::incrementAndGet)) {
            assertThat(clock.sleeps.take()).isEqualTo(FIRST);
            assertThat(steps).hasValue(0);

            assertThat(clock.wake()).isEqualTo(DELAY);
            assertThat(clock.wake()).isEqualTo(DELAY);
            assertThat(steps).hasValue(2);
        }
    }

    @Test
    void goesOnAfterAStepThatFails() throws InterruptedException {
        try (PeriodicTask _ = PeriodicTask.start("test", clock, DELAY, () -> {
            if (steps.incrementAndGet() == 1) {
                throw new IllegalStateException("expected by the test");
            }
        })) {
            assertThat(clock.sleeps.take()).isZero();
            clock.wake();
            clock.wake();
            assertThat(steps).hasValue(2);
        }
    }

    @Test
    void closingEndsTheThreadEvenIfTheStepSwallowsTheInterrupt() throws InterruptedException {
        BlockingQueue<Thread> running = new LinkedBlockingQueue<>();
        PeriodicTask task = PeriodicTask.start("test", MonotonicClock.SYSTEM, DELAY, () -> {
            try {
                running.add(Thread.currentThread());
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                steps.incrementAndGet();
            }
        });
        Thread thread = running.take();

        task.close();

        thread.join();
        assertThat(steps).hasValue(1);
    }

    /** Lets a sleep end only when the test says so. */
    private static final class SteppedClock implements MonotonicClock {
        private final BlockingQueue<Duration> sleeps = new LinkedBlockingQueue<>();
        private final Semaphore wakeUps = new Semaphore(0);

        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            sleeps.add(time);
            wakeUps.acquire();
        }

        /** Ends the sleep, and returns the length of the next one. */
        Duration wake() throws InterruptedException {
            wakeUps.release();
            return sleeps.take();
        }
    }
}

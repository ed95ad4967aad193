package org.morphogen.bench.endurance;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.morphogen.failure.FailureReason;

/** Polls other processes. */
final class Waiting {
    static final Duration TIMEOUT = Duration.ofMinutes(15);
    static final Duration POLL = Duration.ofMillis(200);

    private Waiting() {}

    static void until(String what, BooleanSupplier condition) throws InterruptedException {
        long beginNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            requireTimeLeft(what, beginNanos);
            Thread.sleep(POLL);
        }
    }

    static void requireTimeLeft(String what, long sinceNanos) {
        if (System.nanoTime() - sinceNanos > TIMEOUT.toNanos()) {
            throw FailureReason.UNAVAILABLE.because("Waited " + TIMEOUT.toMinutes() + " minutes for " + what + ".");
        }
    }
}

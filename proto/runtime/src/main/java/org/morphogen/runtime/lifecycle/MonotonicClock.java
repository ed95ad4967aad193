package org.morphogen.runtime.lifecycle;

import java.time.Duration;

/** The time by which pauses and timeouts are measured. Tests put in one that they advance themselves. Thread-safe. */
public interface MonotonicClock {
    MonotonicClock SYSTEM = System::nanoTime;

    /** Returns nanoseconds since an arbitrary origin; only differences have a meaning. */
    long nanos();

    default void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time);
    }
}

package org.morphogen.node.cuda;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Detects a GPU that no longer works although the driver reports no fatal failure: a scan hangs, or every scan fails.
 * Thread-safe.
 */
final class GpuFailureDetector {
    /**
     * Time after which a scan on a GPU counts as hanging. A scan takes milliseconds, but may have to wait seconds for a
     * reset of the driver.
     */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_FAILURES = 8;

    private final LongSupplier nanoTime;
    private final AtomicLong last = new AtomicLong();
    private final Map<Long, Long> beginnings = new ConcurrentHashMap<>();
    /** Number of scans that failed since the last one that succeeded. */
    private final AtomicInteger failures = new AtomicInteger();

    private volatile String failure = "";

    GpuFailureDetector(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records the start of a scan on the GPU and returns the scan's number. */
    long begin() {
        long pass = last.incrementAndGet();
        beginnings.put(pass, nanoTime.getAsLong());
        return pass;
    }

    void succeeded(long pass) {
        beginnings.remove(pass);
        failures.set(0);
    }

    void failed(long pass, Throwable cause) {
        beginnings.remove(pass);
        failure = String.valueOf(cause.getMessage());
        failures.incrementAndGet();
    }

    /** Returns why the GPU seems to work no longer; empty while it works. */
    Optional<String> problem() {
        if (failures.get() >= MAX_FAILURES) {
            return Optional.of("has failed " + MAX_FAILURES + " times in a row, most recently with " + failure);
        }
        long now = nanoTime.getAsLong();
        return beginnings.values().stream().anyMatch(begin -> now - begin > LONGEST_NANOS)
                ? Optional.of(
                        "has been stuck in one scan for over " + TimeUnit.NANOSECONDS.toSeconds(LONGEST_NANOS) + " s")
                : Optional.empty();
    }
}

package org.morphogen.deploy.launch;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects all garbage when the heap in use has doubled. Left alone, the serial collector does so only when the heap is full, and
 * the buffers of waves outlive a young collection: a gateway would come to take a gigabyte. Not thread-safe.
 */
final class HeapTrimmer {
    /** The young generation's size, and a little more: so much may be in use without any old garbage. */
    private static final long SLACK_BYTES = 64L << 20;

    private final LongSupplier usedBytes;
    private final Runnable collect;
    private long liveBytes = SLACK_BYTES / 2;

    HeapTrimmer(LongSupplier usedBytes, Runnable collect) {
        this.usedBytes = usedBytes;
        this.collect = collect;
    }

    /** Looks at this JVM's heap once a second, for as long as it runs. */
    static void start() {
        Runtime jvm = Runtime.getRuntime();
        HeapTrimmer trimmer = new HeapTrimmer(() -> jvm.totalMemory() - jvm.freeMemory(), System::gc);
        var _ = Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("heap-trimmer").daemon().factory())
                .scheduleWithFixedDelay(trimmer::check, 1, 1, TimeUnit.SECONDS);
    }

    void check() {
        if (usedBytes.getAsLong() > 2 * liveBytes + SLACK_BYTES) {
            collect.run();
            liveBytes = usedBytes.getAsLong();
        }
    }
}

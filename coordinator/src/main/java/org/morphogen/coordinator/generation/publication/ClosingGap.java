package org.morphogen.coordinator.generation.publication;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates when a generation reaches a block that moves on meanwhile. Only the last minutes count, since archives and
 * execution clients supply blocks at very different rates. Not thread-safe.
 */
public final class ClosingGap {

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long SAMPLE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_SAMPLES = 30;

    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long gap, long nanos) {}

    /** Notes the gap in blocks, and returns the minutes left; 0 while that is not known, or the gap does not close. */
    public int minutes(long gap, long nanos) {
        if (samples.isEmpty() || nanos - samples.getLast().nanos() >= SAMPLE_NANOS) {
            samples.add(new Sample(gap, nanos));
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.remove();
        }
        long closed = samples.getFirst().gap() - gap;
        long took = nanos - samples.getFirst().nanos();
        return closed <= 0 || took < SAMPLE_NANOS ? 0 : (int) Math.ceil((double) took * gap / closed / MINUTE_NANOS);
    }
}

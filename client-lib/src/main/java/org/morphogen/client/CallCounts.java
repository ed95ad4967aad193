package org.morphogen.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** How many lookups came to which end, and how long they took. Nothing of what they looked up. Thread-safe. */
final class CallCounts {
    private static final String ANSWERED = "answered";

    private final Map<String, Count> counts = new LinkedHashMap<>();
    private final List<LongConsumer> answered = new CopyOnWriteArrayList<>();

    /** Waits for answers. */
    @FunctionalInterface
    interface Waiting<T> {
        T result() throws InterruptedException;
    }

    /** The lookups with one outcome. */
    record Count(LongAdder calls, LongAdder nanos) {
        double seconds() {
            return nanos.sum() / (double) TimeUnit.SECONDS.toNanos(1);
        }
    }

    CallCounts() {
        counts.put(ANSWERED, new Count(new LongAdder(), new LongAdder()));
        for (FailureReason reason : FailureReason.values()) {
            counts.put(name(reason), new Count(new LongAdder(), new LongAdder()));
        }
    }

    /** Waits for a lookup, and counts it. */
    <T> T counted(Waiting<T> lookup) {
        long start = System.nanoTime();
        String outcome = name(FailureReason.INTERNAL);
        try {
            T result = lookup.result();
            outcome = ANSWERED;
            return result;
        } catch (MorphogenException e) {
            outcome = name(e.reason());
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            outcome = name(FailureReason.UNAVAILABLE);
            throw FailureReason.UNAVAILABLE
                    .because("The lookup was interrupted.")
                    .causedBy(e);
        } finally {
            Count count = Objects.requireNonNull(counts.get(outcome));
            count.calls().increment();
            long nanos = System.nanoTime() - start;
            count.nanos().add(nanos);
            if (outcome.equals(ANSWERED)) {
                answered.forEach(listener -> listener.accept(nanos));
            }
        }
    }

    /** Returns the counts by outcome: answered, or the reason of the failure. The outcomes are always the same. */
    Map<String, Count> byOutcome() {
        return Map.copyOf(counts);
    }

    /** Reports the nanoseconds of each answered lookup from now on. */
    void onAnswered(LongConsumer listener) {
        answered.add(listener);
    }

    private static String name(FailureReason reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }
}

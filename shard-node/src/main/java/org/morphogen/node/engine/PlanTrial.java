package org.morphogen.node.engine;

import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which of two plans is faster on this machine, by scanning the first large chunk that is loaded with
 * each. The scans select no rows, so that nothing about a query can influence the choice. Thread-safe.
 */
final class PlanTrial {
    /** Size of the rows that are scanned: more than the processor's last cache. */
    static final long BYTES = 128 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PlanTrial.class);
    private static final int ROUNDS = 5;
    private static final int ROW_BYTES = 256;
    /** Size of the rows in one call of the inner loop, as in a query's scan. */
    private static final int CALL_BYTES = 1 << 20;

    private static final int FEW_KEYS = 1;
    private static final int MANY_KEYS = 64;
    /** Up to this number of keys, the plans with GFNI pass only once over each block of rows. */
    private static final int SINGLE_PASS_KEYS = 32;

    private final ScanPlan usual;
    private final ScanPlan other;
    private final Function<ScanPlan, ScanKernel> kernels;
    private final LongSupplier nanoTime;
    private boolean done;
    private volatile ScanPlan forFewKeys;
    private volatile ScanPlan forManyKeys;

    /**
     * Prepares the trial.
     *
     * @param usual the plan until the trial has run, and afterwards unless the other one is clearly faster
     * @param kernels creates a kernel that follows the given plan
     * @param nanoTime a clock such as {@link System#nanoTime}
     */
    PlanTrial(ScanPlan usual, ScanPlan other, Function<ScanPlan, ScanKernel> kernels, LongSupplier nanoTime) {
        this.usual = usual;
        this.other = other;
        this.forFewKeys = usual;
        this.forManyKeys = usual;
        this.kernels = kernels;
        this.nanoTime = nanoTime;
    }

    /** Returns the plan for scans with this number of keys. */
    ScanPlan planFor(int keys) {
        return keys <= SINGLE_PASS_KEYS ? forFewKeys : forManyKeys;
    }

    /**
     * Compares the plans if this is the first chunk of at least {@link #BYTES} bytes, which takes some tenths of a
     * second. Other threads that have loaded a chunk wait meanwhile, so that no large chunk is scanned for queries yet.
     *
     * @param tiles all rows of the chunk
     */
    synchronized void chunkLoaded(MemorySegment tiles) {
        if (done || usual == other || tiles.byteSize() < BYTES) {
            return;
        }
        done = true;
        MemorySegment some = tiles.asSlice(0, BYTES);
        forFewKeys = faster(some, FEW_KEYS);
        // The plans with AVX2 differ for few keys only.
        if (usual != ScanPlan.AVX2_ONE_STREAM) {
            forManyKeys = faster(some, MANY_KEYS);
        }
    }

    private ScanPlan faster(MemorySegment tiles, int keys) {
        SelectionBits none = new SelectionBits(keys, CALL_BYTES / ROW_BYTES / Byte.SIZE);
        ScanKernel usualKernel = kernels.apply(usual);
        ScanKernel otherKernel = kernels.apply(other);
        long usualNanos = Long.MAX_VALUE;
        long otherNanos = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            usualNanos = Math.min(usualNanos, scanNanos(usualKernel, tiles, none));
            otherNanos = Math.min(otherNanos, scanNanos(otherKernel, tiles, none));
        }
        ScanPlan faster = faster(usualNanos, otherNanos);
        LOG.info(
                "Scans with {} keys will be {}: a trial took {} ms {}, {} ms {}",
                keys == FEW_KEYS ? "few" : "many",
                faster.text(),
                millis(usualNanos),
                usual.text(),
                millis(otherNanos),
                other.text());
        return faster;
    }

    /** Returns the usual plan unless the other one saves at least 5% of the time. */
    ScanPlan faster(long usualNanos, long otherNanos) {
        return otherNanos * 100 <= usualNanos * 95 ? other : usual;
    }

    private long scanNanos(ScanKernel kernel, MemorySegment tiles, SelectionBits none) {
        long start = nanoTime.getAsLong();
        kernel.begin(none.keys(), ROW_BYTES);
        for (long at = 0; at < tiles.byteSize(); at += CALL_BYTES) {
            kernel.xorSelected(tiles.asSlice(at, CALL_BYTES), none, 0);
        }
        return nanoTime.getAsLong() - start;
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.2f", nanos / 1e6);
    }
}

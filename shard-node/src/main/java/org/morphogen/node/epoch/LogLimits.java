package org.morphogen.node.epoch;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How long a generation's delta log may get, and when checkpoints are due for that. A <i>cycle</i> is the growth of the
 * log within which every chunk is written once. Thread-safe.
 */
final class LogLimits {
    /** A cycle ends after this many epochs however small their deltas are, since each takes heap. */
    private static final int MAX_CYCLE_EPOCHS = 65_536;

    /** By default, checkpoints write this many bytes for each byte of the log. */
    private static final int WRITE_RATIO = 9;

    /** By default, a cycle has this size or {@link #MIN_CYCLE_EPOCHS} at least, to spare small states syncs. */
    private static final long MIN_CYCLE_BYTES = 64L << 20;

    private static final int MIN_CYCLE_EPOCHS = 8192;

    /** A file stays for this part of a cycle at least, so that other nodes can still pull a new snapshot's chunks. */
    private static final double MIN_AGE = 1.0 / 16;

    private static final int FILES_PER_CYCLE = 32;
    private static final long MIN_FILE_BYTES = 64 << 10;
    private static final long MAX_FILE_BYTES = 128 << 20;

    private final EpochSettings settings;
    /** Never falls: a node that has given chunks away must take blocks while it shortens its log. */
    private final AtomicLong peakHeldBytes = new AtomicLong();

    private volatile long assignedBytes;

    /** A chunk's size, and the log between the epoch of its file and the window. */
    record ChunkAge(long bytes, LogSpan age) {}

    LogLimits(EpochSettings settings) {
        this.settings = settings;
    }

    /** Takes note of the size of the chunks that are assigned to this node. */
    void holding(long heldBytes) {
        assignedBytes = heldBytes;
        peakHeldBytes.accumulateAndGet(heldBytes, Math::max);
    }

    /** Returns the size of a cycle for chunks of {@code heldBytes}. */
    long cycleBytes(long heldBytes) {
        return settings.logBytes().orElse(Math.max(MIN_CYCLE_BYTES, heldBytes / WRITE_RATIO));
    }

    /** Returns the size at which the log continues in a new file. */
    long fileBytes() {
        return Math.clamp(cycleBytes(assignedBytes) / FILES_PER_CYCLE, MIN_FILE_BYTES, MAX_FILE_BYTES);
    }

    /**
     * Whether the first chunk must be written now, so that at an even pace each has its turn before it is a cycle old.
     * This depends on the files alone, so a restart neither repeats nor delays a checkpoint.
     *
     * @param oldestFirst all chunks, at least one
     */
    boolean isDue(List<ChunkAge> oldestFirst) {
        long heldBytes = oldestFirst.stream().mapToLong(ChunkAge::bytes).sum();
        if (cycles(oldestFirst.getFirst().age(), heldBytes) < MIN_AGE) {
            return false;
        }
        long bytesAhead = 0;
        for (ChunkAge chunk : oldestFirst) {
            if (cycles(chunk.age(), heldBytes) + (double) bytesAhead / heldBytes >= 1) {
                return true;
            }
            bytesAhead += chunk.bytes();
        }
        return false;
    }

    private double cycles(LogSpan span, long heldBytes) {
        double bytes = (double) span.bytes();
        double epochs = (double) span.epochs();
        double cycles = Math.max(bytes / cycleBytes(heldBytes), epochs / MAX_CYCLE_EPOCHS);
        return settings.logBytes().isPresent()
                ? cycles
                : Math.max(cycles, Math.min(epochs / MIN_CYCLE_EPOCHS, bytes * WRITE_RATIO / heldBytes));
    }

    /**
     * Whether the log before the window is so long that new deltas must wait. It may exceed a cycle by half, or by
     * the deltas that memory can keep while one chunk is written.
     */
    boolean isFull(LogSpan backlog) {
        long cycle = cycleBytes(peakHeldBytes.get());
        return backlog.bytes() - cycle > Math.max(cycle / 2, settings.memory().maxWindowBytes())
                || backlog.epochs() - MAX_CYCLE_EPOCHS > MAX_CYCLE_EPOCHS / 2;
    }
}

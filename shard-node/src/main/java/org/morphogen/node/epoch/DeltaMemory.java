package org.morphogen.node.epoch;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Divides the heap for deltas among a node's generations, and between windows and pinned epochs. Thread-safe. */
public final class DeltaMemory {
    /** The rest of a large heap is for receiving a delta of the largest size. */
    private static final long MAX_DEFAULT_WINDOW_BYTES = 2L << 30;

    /** A window leaves at least one of this many parts of its generation's share to pinned epochs. */
    private static final int PARTS = 6;

    private final long maxWindowBytes;
    /** What all generations may take together; empty if the operator has set a limit for each. */
    private final OptionalLong sharedBytes;

    private final List<Share> shares = new CopyOnWriteArrayList<>();

    private DeltaMemory(long maxWindowBytes, OptionalLong sharedBytes) {
        if (maxWindowBytes < 1) {
            throw new IllegalArgumentException("windowMemory: must be positive");
        }
        this.maxWindowBytes = maxWindowBytes;
        this.sharedBytes = sharedBytes;
    }

    /** Gives each generation {@code windowBytes} for its window, and as much for pinned epochs. */
    public static DeltaMemory perGeneration(long windowBytes) {
        return new DeltaMemory(windowBytes, OptionalLong.empty());
    }

    /** Gives a window up to 5/16 of the heap, and all deltas together 9/16, which fits into an old generation. */
    public static DeltaMemory ofHeap(long heapBytes) {
        long window = Math.min(MAX_DEFAULT_WINDOW_BYTES, heapBytes / 16 * 5);
        return new DeltaMemory(window, OptionalLong.of(window / 5 * 9));
    }

    /** One generation's claim to the memory, until it is closed. */
    final class Share implements AutoCloseable {
        private volatile Runnable shrink = () -> {};
        private volatile LongSupplier used = () -> 0;

        /** Sets what tells the generation's bytes without a lock, once its log is read. */
        void measure(LongSupplier bytes) {
            used = bytes;
            reclaim();
        }

        /** Sets what makes room when another generation opens. */
        void onShrink(Runnable action) {
            shrink = action;
        }

        @Override
        public void close() {
            shares.remove(this);
        }
    }

    /** Adds a generation, for which the others make room. The caller must hold no generation's lock. */
    Share open() {
        Share share = new Share();
        shares.add(share);
        if (sharedBytes.isPresent()) {
            shares.forEach(each -> each.shrink.run());
        }
        return share;
    }

    /** Returns what one generation's window may take now. */
    long windowBytes() {
        return sharedBytes.isEmpty() ? maxWindowBytes : Math.min(maxWindowBytes, shareBytes() / PARTS * (PARTS - 1));
    }

    /** Returns what a window may take while no other generation is open. */
    long maxWindowBytes() {
        return maxWindowBytes;
    }

    /** Returns what pinned epochs may take beside a window of {@code usedBytes}. */
    long pinnedBytes(long usedBytes) {
        return sharedBytes.isEmpty() ? maxWindowBytes : shareBytes() - Math.min(usedBytes, windowBytes());
    }

    /** Whether all generations together fit, so that a backup may borrow what another one leaves of its share. */
    boolean canLend() {
        return sharedBytes.isPresent()
                && shares.size() > 1
                && shares.stream().mapToLong(share -> share.used.getAsLong()).sum() <= sharedBytes.getAsLong();
    }

    /** Takes back what was lent, if that is needed. Uses another thread, since the caller holds its generation's lock. */
    void reclaim() {
        if (sharedBytes.isPresent() && shares.size() > 1 && !canLend()) {
            Thread.startVirtualThread(() -> shares.forEach(each -> each.shrink.run()));
        }
    }

    private long shareBytes() {
        return sharedBytes.orElseThrow() / Math.max(1, shares.size());
    }
}

package org.morphogen.node.epoch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest epochs of one generation in memory, up to the head. The last ones are the window, which can be queried;
 * older ones stay while they are pinned. Settings limit the window's epochs and the size of its deltas. Thread-safe.
 */
public final class EpochTimeline {
    private static final Logger LOG = LoggerFactory.getLogger(EpochTimeline.class);

    /** Readers walk the epochs back to theirs, so even empty ones need a limit. */
    private static final int MAX_PINNED_EPOCHS = 16_384;

    private final int windowEpochs;
    private final DeltaMemory memory;
    /** The epochs in memory, oldest first; each is the parent of the next. Never empty. */
    private final Deque<KnownEpoch> chain = new ArrayDeque<>();

    /** Number of the oldest epoch in the window. An epoch that has left the window does not return. */
    private long oldest;

    private final Map<KnownEpoch, Integer> pins = new HashMap<>();
    /** The pins that end by themselves when memory gets short. */
    private final List<Pin> kept = new ArrayList<>();

    private volatile long usedBytes;

    /** Keeps an epoch readable until this pin is closed, even if the epoch leaves the window. */
    public final class Pin implements AutoCloseable {
        private final KnownEpoch epoch;
        private final AtomicBoolean closed = new AtomicBoolean();

        private Pin(KnownEpoch epoch) {
            this.epoch = epoch;
        }

        public KnownEpoch epoch() {
            return epoch;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                unpin(epoch);
            }
        }
    }

    /** Creates the timeline with {@code root} as its only epoch. */
    public EpochTimeline(KnownEpoch root, EpochSettings settings) {
        this.windowEpochs = settings.windowEpochs();
        this.memory = settings.memory();
        this.oldest = root.number();
        chain.add(root);
    }

    /** Returns the newest epoch. */
    public synchronized KnownEpoch head() {
        return chain.getLast();
    }

    /** Returns the oldest epoch that can be queried. */
    public synchronized KnownEpoch oldest() {
        return window().getLast();
    }

    /** Returns the epochs that can be queried, newest first; at least the head. */
    public synchronized List<KnownEpoch> window() {
        List<KnownEpoch> window = new ArrayList<>();
        for (KnownEpoch known : chain.reversed()) {
            if (known.number() < oldest) {
                break;
            }
            window.add(known);
        }
        return window;
    }

    /** Returns the oldest and the newest epoch that can be queried. */
    public synchronized EpochSpan span() {
        return new EpochSpan(oldest().epoch(), head().epoch());
    }

    /** Returns the heap that all epochs up to the head take, pinned ones included. */
    synchronized long heapBytes() {
        return head().heapBytesSince(chain.getFirst()) + head().heapBytes();
    }

    /** Whether pins keep more epochs beyond the window than they may, so that no more should be appended. */
    synchronized boolean isFull() {
        return isTooOld(chain.getFirst());
    }

    /** Returns {@link #heapBytes} as of the last block, without a lock. */
    long usedBytes() {
        return usedBytes;
    }

    private boolean isTooOld(KnownEpoch pinned) {
        KnownEpoch first = oldest();
        long windowBytes = head().heapBytesSince(first) + head().heapBytes();
        boolean borrows = kept.stream().anyMatch(pin -> !pin.closed.get()) && memory.canLend();
        return (!borrows && first.heapBytesSince(pinned) > memory.pinnedBytes(windowBytes))
                || first.number() - pinned.number() > MAX_PINNED_EPOCHS;
    }

    /**
     * Keeps the epoch with this number readable until the returned pin is closed. Fails with EPOCH_OUTSIDE_WINDOW,
     * which states the window, or with EPOCH_REPLACED if a reorganisation has given the epoch another block.
     *
     * @param mark beginning of the epoch's digest, which differs if the block does
     */
    public Pin pin(long number, byte[] mark) {
        Pin pin = pin(number).orElseThrow(this::outsideWindow);
        if (!Arrays.equals(pin.epoch().epoch().mark(), mark)) {
            pin.close();
            throw FailureReason.EPOCH_REPLACED.because("epoch_mark: the epoch has a different block on this node.");
        }
        return pin;
    }

    /**
     * Like {@link #pin(long, byte[])}, for hours. New blocks cannot wait that long, so the pin ends by itself once it
     * keeps more than pins may.
     */
    public synchronized Pin keep(long number, byte[] mark) {
        Pin pin = pin(number, mark);
        kept.add(pin);
        return pin;
    }

    private void endKeeping() {
        for (Pin pin : kept) {
            if (!pin.closed.get() && isTooOld(pin.epoch().commonAncestor(head()))) {
                LOG.warn(
                        "Blocks since epoch {} have changed more than 'windowMemory' allows, so it can no longer be"
                                + " copied. If a backup fails, raise the heap, and that setting if it is set.",
                        pin.epoch().number());
                pin.close();
            }
        }
        kept.removeIf(pin -> pin.closed.get());
    }

    /** Creates the exception EPOCH_OUTSIDE_WINDOW, which states the oldest and the newest epoch that can be queried. */
    public MorphogenException outsideWindow() {
        EpochSpan span = span();
        return FailureReason.EPOCH_OUTSIDE_WINDOW
                .because("epoch: only epochs " + span.oldest().number() + " to "
                        + span.head().number() + " can be queried.")
                .with("first", Long.toString(span.oldest().number()))
                .with("last", Long.toString(span.head().number()));
    }

    /**
     * Keeps the epoch with this number readable until the returned pin is closed; empty if the epoch is not in the
     * window.
     */
    public synchronized Optional<Pin> pin(long number) {
        return window().stream()
                .filter(known -> known.number() == number)
                .findFirst()
                .map(this::pin);
    }

    /**
     * Keeps the epoch with this digest readable until the returned pin is closed; empty if the epoch is not in memory.
     * The epoch may have left the window.
     */
    public synchronized Optional<Pin> pin(Bytes32 digest) {
        return known(digest).map(this::pin);
    }

    /** Keeps the oldest epoch of the window readable until the returned pin is closed. */
    synchronized Pin pinOldest() {
        return pin(oldest());
    }

    /**
     * Keeps the oldest epoch of the window that is not before {@code number} readable until the returned pin is closed;
     * empty if the head is before {@code number}.
     */
    public synchronized Optional<Pin> pinOldestFrom(long number) {
        return window().reversed().stream()
                .filter(known -> known.number() >= number)
                .findFirst()
                .map(this::pin);
    }

    /** Returns the epoch with this digest, if it is in memory. The epoch may have left the window. */
    synchronized Optional<KnownEpoch> known(Bytes32 digest) {
        return chain.stream()
                .filter(known -> known.epoch().digest().equals(digest))
                .findFirst();
    }

    /** Keeps the head readable until the returned pin is closed. */
    public synchronized Pin pinHead() {
        return pin(head());
    }

    private Pin pin(KnownEpoch epoch) {
        pins.merge(epoch, 1, Integer::sum);
        return new Pin(epoch);
    }

    private synchronized void unpin(KnownEpoch epoch) {
        pins.computeIfPresent(epoch, (key, count) -> count == 1 ? null : count - 1);
        forget();
    }

    /** Makes {@code next} the new head. Its parent must be the current head. */
    synchronized void append(KnownEpoch next) {
        if (next.parent().orElse(null) != head()) {
            throw new IllegalArgumentException("epoch " + next.epoch() + " does not follow the head");
        }
        chain.addLast(next);
        trim();
        memory.reclaim();
    }

    /** Shortens the window to its limits. */
    synchronized void trim() {
        long room = memory.windowBytes();
        int count = 0;
        for (KnownEpoch known : window()) {
            // Counts the delta that leads to this epoch, since it is needed to go back from there to the epoch before.
            room -= known.heapBytes();
            count++;
            if (room < 0 || count == windowEpochs) {
                oldest = known.number();
                break;
            }
        }
        forget();
        endKeeping();
    }

    /** Makes an earlier epoch of the window the head again, and drops the epochs after it. */
    synchronized void rewind(KnownEpoch to) {
        if (!window().contains(to)) {
            throw new IllegalArgumentException("epoch " + to.epoch() + " is not in the window");
        }
        while (head() != to) {
            chain.removeLast();
        }
    }

    /** Removes the epochs before {@code number} from the window, but never the head. */
    synchronized void forgetBefore(long number) {
        oldest = Math.max(oldest, Math.min(number, head().number()));
        forget();
        endKeeping();
    }

    private void forget() {
        long needed = oldest;
        for (KnownEpoch pinned : pins.keySet()) {
            needed = Math.min(needed, pinned.commonAncestor(head()).number());
        }
        while (chain.getFirst().number() < needed) {
            chain.removeFirst();
        }
        chain.getFirst().forgetParent();
        usedBytes = heapBytes();
    }
}

package org.morphogen.node.epoch;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowChange;
import org.morphogen.snapshot.ChunkId;

/**
 * An epoch in memory, with the delta that leads to it from its parent, the epoch before. The epochs form a tree, since
 * a reorganisation branches off from an earlier epoch. Rows are brought from one epoch to another by XORing in the
 * deltas on the path between them, through their common ancestor: XORing in a delta again undoes it. Immutable except
 * for the parent, which {@link EpochTimeline} removes when no reader needs older epochs; thread-safe.
 */
public final class KnownEpoch {
    /** Heap for an epoch's objects and hashes, rounded up. */
    private static final int EPOCH_BYTES = 512;

    /** Heap for the objects around a piece or an entry of the overflow, its table's name among them, rounded up. */
    private static final int ITEM_BYTES = 192;

    private final Epoch epoch;
    private final Map<ChunkId, DeltaPiece> pieces;
    private final Overflow overflow;
    private final long heapBytes;
    /** The sum of {@link #heapBytes} over all ancestors. */
    private final long heapBytesBefore;

    private volatile @Nullable KnownEpoch parent;

    private KnownEpoch(
            Epoch epoch,
            Map<ChunkId, DeltaPiece> pieces,
            Overflow overflow,
            long heapBytes,
            @Nullable KnownEpoch parent) {
        this.epoch = epoch;
        this.pieces = pieces;
        this.overflow = overflow;
        this.heapBytes = heapBytes;
        this.heapBytesBefore = parent == null ? 0 : parent.heapBytesBefore + parent.heapBytes;
        this.parent = parent;
    }

    /**
     * Creates the oldest epoch in memory, which has no parent.
     *
     * @param overflow the keys without a row at this epoch
     */
    public static KnownEpoch root(Epoch epoch, Overflow overflow) {
        return new KnownEpoch(epoch, Map.of(), overflow, 0, null);
    }

    /**
     * Returns the epoch that a delta leads to from this one. Fails with IllegalArgumentException if the delta starts at
     * another epoch, or does not lead to the overflow that it states.
     */
    public KnownEpoch next(Delta delta) {
        if (!delta.header().parentDigest().equals(epoch.digest())
                || delta.header().number() != epoch.number() + 1) {
            throw new IllegalArgumentException("the delta does not follow epoch " + epoch);
        }
        Overflow after = delta.overflow().applyTo(overflow);
        if (!after.digest().equals(delta.header().overflow())) {
            throw new IllegalArgumentException("overflow: does not have the digest that the header states");
        }
        return new KnownEpoch(delta.header().epoch(), delta.pieces(), after, heapBytesOf(delta, after), this);
    }

    private static long heapBytesOf(Delta delta, Overflow after) {
        long bytes = EPOCH_BYTES;
        for (DeltaPiece piece : delta.pieces().values()) {
            bytes += ITEM_BYTES + piece.entries().length + (long) Long.BYTES * piece.count();
        }
        if (!delta.overflow().equals(OverflowChange.NONE)) {
            // A changed overflow is a new list, which shares the entries that stay.
            bytes += (long) Long.BYTES * after.entries().size()
                    + (long) ITEM_BYTES * delta.overflow().entering().size()
                    + DeltaCodec.write(delta.overflow()).getEntering().size();
        }
        return bytes;
    }

    /** Returns the epoch's number, digest and block. */
    public Epoch epoch() {
        return epoch;
    }

    /** Returns the keys without a row at this epoch. */
    public Overflow overflow() {
        return overflow;
    }

    long number() {
        return epoch.number();
    }

    /** Returns the heap that this epoch and its delta take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns the heap that the epochs from an ancestor up to this one's parent take. */
    long heapBytesSince(KnownEpoch ancestor) {
        return heapBytesBefore - ancestor.heapBytesBefore;
    }

    Optional<KnownEpoch> parent() {
        return Optional.ofNullable(parent);
    }

    void forgetParent() {
        parent = null;
    }

    /**
     * Passes on all parts of deltas by which one chunk differs between this epoch and {@code other}, in no particular
     * order. Fails with IllegalStateException if an epoch on the path between the two is no longer in memory.
     */
    public void differences(KnownEpoch other, ChunkId chunk, Consumer<DeltaPiece> each) {
        KnownEpoch one = this;
        KnownEpoch two = other;
        while (one != two) {
            KnownEpoch higher = one.number() >= two.number() ? one : two;
            DeltaPiece piece = higher.pieces.get(chunk);
            if (piece != null) {
                each.accept(piece);
            }
            if (higher == one) {
                one = one.parentOrFail();
            } else {
                two = two.parentOrFail();
            }
        }
    }

    /** Returns the newest epoch that both epochs descend from; it may be one of them. */
    KnownEpoch commonAncestor(KnownEpoch other) {
        KnownEpoch one = this;
        KnownEpoch two = other;
        while (one != two) {
            if (one.number() >= two.number()) {
                one = one.parentOrFail();
            } else {
                two = two.parentOrFail();
            }
        }
        return one;
    }

    private KnownEpoch parentOrFail() {
        KnownEpoch before = parent;
        if (before == null) {
            throw new IllegalStateException("the history of epoch " + epoch.number() + " is no longer in memory");
        }
        return before;
    }
}

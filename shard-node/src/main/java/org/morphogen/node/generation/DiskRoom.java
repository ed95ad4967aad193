package org.morphogen.node.generation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.morphogen.protocol.v1.GenerationStatus;

/** Decides which of the generations that a node has set aside must go when its disk lacks room. Does no I/O. */
public final class DiskRoom {
    private static final long MARGIN_BYTES = 64L << 20;

    private DiskRoom() {}

    /**
     * A generation that is set aside.
     *
     * @param status as the node reports it; the number alone if nothing else is known
     * @param bytes disk space that its chunks take
     */
    public record Aside(GenerationStatus status, long bytes) {
        private boolean isWhole() {
            return status.hasHead() && status.getChunksReady() == status.getChunksWanted();
        }
    }

    /** Returns the room that a new generation needs for chunks of that size and for their delta log. */
    public static long neededToBegin(long chunkBytes) {
        return chunkBytes + chunkBytes / 2;
    }

    /** Returns the room below which a disk is nearly full. A checkpoint writes a chunk beside its old file. */
    public static long neededToGoOn(long largestChunkBytes) {
        return largestChunkBytes + MARGIN_BYTES;
    }

    /**
     * Returns the generations to delete, in order, until {@code neededBytes} are free or none is left: incomplete ones
     * before whole ones, and those of an earlier block first. A replacement that was still catching up has the higher number.
     *
     * @param freeBytes what is free now, without what is set aside
     */
    public static List<Long> toDelete(long freeBytes, long neededBytes, Collection<Aside> aside) {
        List<Aside> ordered = new ArrayList<>(aside);
        ordered.sort(Comparator.comparing(Aside::isWhole)
                .thenComparingLong(one -> one.status().getHead().getBlockNumber())
                .thenComparingLong(one -> one.status().getGeneration()));
        List<Long> deleted = new ArrayList<>();
        long lackingBytes = neededBytes - freeBytes;
        for (Aside one : ordered) {
            if (lackingBytes > 0) {
                deleted.add(one.status().getGeneration());
                lackingBytes -= one.bytes();
            }
        }
        return List.copyOf(deleted);
    }
}

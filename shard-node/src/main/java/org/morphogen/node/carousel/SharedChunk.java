package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.morphogen.node.engine.SegmentKeyBatch;

/** A chunk and the queries that need it. Guarded by the carousel's lock. */
final class SharedChunk {
    private static final Comparator<ChunkScan> IN_ORDER =
            Comparator.comparingInt(chunkScan -> chunkScan.scan().rank());

    private final List<ChunkScan> chunkScans = new ArrayList<>();
    /** Segments are taken in a circle, so that a query that joins late has what the others had when they go on. */
    private int next;

    private long sortedFor = -1;

    void add(ChunkScan chunkScan) {
        chunkScans.add(chunkScan);
    }

    void remove(ChunkScan chunkScan) {
        chunkScans.remove(chunkScan);
    }

    int queries() {
        return chunkScans.size();
    }

    /**
     * Stores the leading query's next segment in {@code into}. Other queries that need the segment ride along, in their order, as
     * far as the batch has room.
     *
     * @param order changes whenever the queries' ranks do
     * @param creditKeys the room for large riders, and for those without credit, beside a leader with credit; its own keys
     *     count too, and each modest rider adds twice its own
     */
    void take(ChunkScan leader, long order, int creditKeys, SegmentTask into) {
        if (sortedFor != order) {
            chunkScans.sort(IN_ORDER);
            sortedFor = order;
        }
        int segment = leader.neededFrom(next);
        next = segment + 1;
        into.begin(leader.chunk(), segment);
        into.add(leader);
        int modestKeys = Math.max(creditKeys, 2 * leader.way().keysPerRow());
        int limitedRoom = creditKeys;
        for (ChunkScan rider : chunkScans) {
            int keys = rider.way().keysPerRow();
            // Everybody has credit at a node that was idle, so credit alone does not make a rider modest.
            boolean isModest = rider.scan().hasCredit() && keys <= modestKeys;
            boolean slowsCredit = leader.scan().hasCredit() && !isModest;
            int room = slowsCredit ? Math.min(limitedRoom, SegmentKeyBatch.MAX_KEYS) : SegmentKeyBatch.MAX_KEYS;
            if (rider.needs(segment) && into.keys() + keys <= room) {
                into.add(rider);
                // The others may double what the modest take. Else a crowd would keep every batch small.
                limitedRoom += isModest ? 2 * keys : 0;
            }
        }
    }
}

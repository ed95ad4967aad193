package org.morphogen.node.carousel;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The chunks to scan: one ring for each memory bank. A worker scans chunks of the bank near which it runs. It takes a
 * chunk of another bank only if its own ring is empty, or if a query there has waited more than twice as long: a slow
 * remote read is better than none. Guarded by the carousel's lock.
 */
final class BankRings {
    private static final int REMOTE_WAIT_FACTOR = 2;

    private final List<Ring> rings;

    BankRings(int banks) {
        rings = IntStream.range(0, banks).mapToObj(bank -> new Ring()).toList();
    }

    /** Adds a query, with all chunks that it needs. */
    void add(ActiveScan scan) {
        List<WayScan> ways = scan.request().ways();
        for (int wayIndex = 0; wayIndex < ways.size(); wayIndex++) {
            for (WayScan.Chunk chunk : ways.get(wayIndex).chunks()) {
                rings.get(chunk.bank()).add(scan, wayIndex, chunk);
            }
        }
    }

    /**
     * Stores the next segment for a worker near memory bank {@code bank} in {@code into}; returns false if no query
     * needs any.
     */
    boolean take(SegmentTask into, int bank, long nowNanos) {
        int chosen = bank;
        long longest = REMOTE_WAIT_FACTOR * rings.get(bank).waitNanos(nowNanos);
        for (int other = 0; other < rings.size(); other++) {
            long wait = rings.get(other).waitNanos(nowNanos);
            if (other != bank && wait > longest) {
                chosen = other;
                longest = wait;
            }
        }
        return rings.get(chosen).take(into);
    }

    /** Removes chunks that no query needs any more, before their memory is released. */
    void purge() {
        rings.forEach(Ring::purge);
    }
}

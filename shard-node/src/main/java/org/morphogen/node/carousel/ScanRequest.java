package org.morphogen.node.carousel;

import java.util.List;
import java.util.Optional;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.memory.ChunkLease;

/**
 * What to scan for one query: its checked keys, and the chunks to scan with them. Until the request is closed, it keeps
 * these chunks in memory. A class, not a record, so that no toString can reveal the keys. Immutable.
 */
public final class ScanRequest implements AutoCloseable {
    private final List<WayScan> ways;
    private final List<ChunkLease> leases;
    private final Optional<EpochTimeline.Pin> epoch;

    /** Creates a request for chunks that no deltas change. Takes over the leases that keep the chunks in memory. */
    public ScanRequest(List<WayScan> ways, List<ChunkLease> leases) {
        this(ways, leases, Optional.empty());
    }

    /**
     * Creates a request for chunks at the queried epoch. Takes over the leases that keep the chunks in memory, and the
     * pin that keeps the epoch readable.
     */
    public ScanRequest(List<WayScan> ways, List<ChunkLease> leases, Optional<EpochTimeline.Pin> epoch) {
        this.ways = List.copyOf(ways);
        this.leases = List.copyOf(leases);
        this.epoch = epoch;
    }

    /** Returns the ways to scan, each with at least one key and one chunk. */
    public List<WayScan> ways() {
        return ways;
    }

    /** Returns the number of the query's keys in all ways together. */
    public int keys() {
        return ways.stream().mapToInt(way -> way.keys().size()).sum();
    }

    /** Returns the query's arithmetic: the bytes of its chunks times the keys that each row is scanned with. */
    public double keyBytes() {
        return ways.stream()
                .mapToDouble(way -> (double) way.keysPerRow()
                        * way.chunks().stream().mapToLong(way::bytes).sum())
                .sum();
    }

    /** Whether this is a self-test. Those come every second, and would hide the clients' queries in the metrics. */
    boolean isSelfTest() {
        return !ways.isEmpty() && ways.getFirst().onlySegment().isPresent();
    }

    @Override
    public void close() {
        leases.forEach(ChunkLease::close);
        epoch.ifPresent(EpochTimeline.Pin::close);
    }
}

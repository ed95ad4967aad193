package org.morphogen.node.epoch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.morphogen.node.memory.RowGatherer;

/** Collects single rows of one table on one device, and reads them together as they were at an epoch. Not thread-safe. */
public final class GatheredRows {
    /** All readers lock segments in this order. Otherwise two could block each other, each behind a waiting merge. */
    private static final Comparator<Wanted> LOCK_ORDER = Comparator.<Wanted>comparingInt(
                    one -> one.chunk().id().way())
            .thenComparingInt(one -> one.chunk().id().index())
            .thenComparingInt(one -> one.place().row());

    private final RowGatherer gatherer;
    private final List<Wanted> wanted = new ArrayList<>();

    private record Wanted(LiveChunk chunk, RowGatherer.Place place, Consumer<byte[]> receiver) {
        LiveSegment segment() {
            return chunk.segmentOf(place.row());
        }
    }

    public GatheredRows(RowGatherer gatherer) {
        this.gatherer = gatherer;
    }

    /** Adds a row, whose chunk the caller keeps in memory until it is read. */
    public void add(LiveChunk chunk, RowGatherer.Place place, Consumer<byte[]> receiver) {
        wanted.add(new Wanted(chunk, place, receiver));
    }

    /** Gives each receiver its row. */
    public void read(KnownEpoch at) {
        wanted.sort(LOCK_ORDER);
        Map<LiveSegment, Long> stamps = new HashMap<>();
        try {
            wanted.forEach(one -> stamps.computeIfAbsent(one.segment(), LiveSegment::startReading));
            List<byte[]> rows =
                    gatherer.gather(wanted.stream().map(Wanted::place).toList());
            for (int i = 0; i < rows.size(); i++) {
                Wanted one = wanted.get(i);
                int row = one.place().row();
                one.segment().correct(one.chunk(), row, row + 1, at, rows.get(i), 0);
                one.receiver().accept(rows.get(i));
            }
        } finally {
            stamps.forEach(LiveSegment::stopReading);
        }
    }
}

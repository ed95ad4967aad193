package org.morphogen.node.carousel;

import java.util.List;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.node.engine.SegmentScan;
import org.morphogen.node.epoch.ChunkAtEpoch;

/**
 * Scans a segment for all queries that need it, with the keys of many queries in one batch. Has buffers of some MiB, so
 * each scanning thread has its own scanner.
 */
final class SegmentScanner {
    private final SegmentScan scan;
    private final DpfEvaluator evaluator = new DpfEvaluator();
    private final SegmentKeyBatch batch = new SegmentKeyBatch();
    private final Accumulators sums = new Accumulators(0, DpfDomain.LEAF_BYTES);

    SegmentScanner(ScanEngine engine) {
        this.scan = engine.newScan();
    }

    /** XORs the segment's rows that the keys select into the sums of every query that needs the segment. */
    void scan(SegmentTask segment) {
        long stamp = segment.startReading();
        try {
            scanLocked(segment);
        } finally {
            segment.stopReading(stamp);
        }
    }

    private void scanLocked(SegmentTask segment) {
        List<ChunkScan> chunkScans = segment.chunkScans();
        int from = 0;
        while (from < chunkScans.size()) {
            int to = from;
            batch.begin(segment.geometry(), segment.rows(), segment.index(), segment.node());
            while (to < chunkScans.size() && batch.hasRoom(keysOf(chunkScans.get(to)))) {
                correct(chunkScans.get(to), segment.index());
                gather(chunkScans.get(to), segment.firstRow());
                to++;
            }
            sums.reshape(batch.count(), segment.geometry().rowBytes());
            scan.scan(batch, sums);
            distribute(chunkScans.subList(from, to), segment.firstRow());
            from = to;
        }
        batch.clear();
    }

    private static int keysOf(ChunkScan chunkScan) {
        return chunkScan.way().keysPerRow();
    }

    private void correct(ChunkScan chunkScan, int segment) {
        if (chunkScan.chunk().epoch().isPresent()) {
            ChunkAtEpoch queried = chunkScan.chunk().epoch().get();
            if (!queried.isAtEpoch(segment)) {
                batch.correct(queried.differences(segment), keysOf(chunkScan));
            }
        }
    }

    private void gather(ChunkScan chunkScan, long row) {
        DpfNodes[] own = chunkScan.nodes(evaluator);
        for (int key : chunkScan.way().keysOf(row)) {
            batch.add(chunkScan.way().keys().get(key), own[key]);
        }
    }

    private void distribute(List<ChunkScan> chunkScans, long row) {
        int firstKey = 0;
        for (ChunkScan chunkScan : chunkScans) {
            chunkScan.scan().add(chunkScan.wayIndex(), chunkScan.way().keysOf(row), sums, firstKey);
            firstKey += keysOf(chunkScan);
        }
    }
}

package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.addressing.Folds;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.FoldEncoder;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.node.engine.SegmentScan;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.DeltaEntries;

/**
 * Scans a segment with the keys of many queries in one batch. A GPU's segment is longer than a stripe, so queries with lanes have
 * a batch of their own there for each stripe. Has buffers of some MiB, so each scanning thread has its own scanner.
 */
final class SegmentScanner {
    private final SegmentScan scan;
    private final DpfEvaluator evaluator = new DpfEvaluator();
    private final FoldEncoder encoder = new FoldEncoder();
    private final SegmentKeyBatch batch = new SegmentKeyBatch();
    private final Accumulators sums = new Accumulators(0, DpfDomain.LEAF_BYTES);

    /** @param differences what corrects the query's sums, if the segment's rows are at another epoch than it asks for */
    private record Rider(ChunkScan chunkScan, Optional<DeltaEntries> differences) {}

    SegmentScanner(ScanEngine engine) {
        this.scan = engine.newScan();
    }

    /** XORs the segment's rows that the keys select into the sums of the task's queries. */
    void scan(SegmentTask segment) {
        long stamp = segment.startReading();
        try {
            List<Rider> whole = new ArrayList<>();
            List<Rider> striped = new ArrayList<>();
            for (ChunkScan chunkScan : segment.chunkScans()) {
                Optional<DeltaEntries> differences = chunkScan
                        .chunk()
                        .epoch()
                        .filter(queried -> !queried.isAtEpoch(segment.index()))
                        .map(queried -> queried.differences(segment.index()));
                (chunkScan.steps().equals(segment.geometry()) ? whole : striped).add(new Rider(chunkScan, differences));
            }
            scan(segment, whole);
            scan(segment, striped);
        } finally {
            batch.clear();
            segment.stopReading(stamp);
        }
    }

    private void scan(SegmentTask segment, List<Rider> riders) {
        if (riders.isEmpty()) {
            return;
        }
        SegmentGeometry steps = riders.getFirst().chunkScan().steps();
        int first = segment.index() * (segment.geometry().segmentRows() / steps.segmentRows());
        for (int step = first; step < first + steps.usedSegments(segment.bytes()); step++) {
            long node = steps.firstNode(segment.chunkIndex()) + step;
            batch.begin(steps, segment.rows(), step, node);
            scanStep(riders, node * steps.segmentRows());
        }
    }

    private void scanStep(List<Rider> riders, long firstRow) {
        int[][] keys = new int[riders.size()][];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = gather(riders.get(i), firstRow);
        }
        sums.reshape(batch.count(), batch.geometry().rowBytes());
        scan.scan(batch, sums);
        int firstKey = 0;
        for (int i = 0; i < keys.length; i++) {
            deliver(riders.get(i).chunkScan(), keys[i], firstKey, firstRow);
            firstKey += keys[i].length;
        }
    }

    /** Adds the query's keys for a row to the batch, and returns their numbers. */
    private int[] gather(Rider rider, long row) {
        WayScan way = rider.chunkScan().way();
        int[] keys = way.keysOf(row);
        rider.differences().ifPresent(differences -> batch.correct(differences, keys.length));
        DpfNodes[] nodes = rider.chunkScan().nodes(evaluator);
        for (int key = keys.length; way.folds().isPresent() && key < nodes.length; key++) {
            batch.folded().add(batch.count() + key % keys.length, way.keys().get(key), nodes[key]);
        }
        for (int key : keys) {
            batch.add(way.keys().get(key), nodes[key]);
        }
        return keys;
    }

    /** Adds the batch's sums from {@code firstSum} on to those of these keys of a query. */
    private void deliver(ChunkScan chunkScan, int[] keys, int firstSum, long firstRow) {
        Optional<Folds> folds = chunkScan.way().folds();
        chunkScan.scan().addToSums(chunkScan.wayIndex(), answers -> {
            if (folds.isPresent()) {
                encoder.add(folds.get(), firstRow, sums, firstSum, answers);
            } else {
                for (int i = 0; i < keys.length; i++) {
                    answers.xor(keys[i], sums, firstSum + i);
                }
            }
        });
    }
}

package org.morphogen.node.cuda;

import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.BatchSums;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.node.engine.SegmentScan;

/** Scans each segment on the GPU whose memory has the segment's rows. */
final class CudaScan implements SegmentScan {
    @Override
    public void scan(SegmentKeyBatch batch, Accumulators sums) {
        scan(batch, sums, found -> IntStream.range(0, batch.count()).forEach(key -> found.moveTo(sums, key, key)));
    }

    @Override
    public void scan(SegmentKeyBatch batch, Accumulators scratch, Consumer<BatchSums> receiver) {
        if (!(batch.rows() instanceof GpuRows rows)) {
            throw new IllegalArgumentException("rows: are not in the memory of a GPU");
        }
        rows.requireIntact();
        rows.gpu().pass(pass -> pass.scan(batch, rows, receiver));
    }
}

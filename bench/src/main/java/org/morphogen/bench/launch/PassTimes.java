package org.morphogen.bench.launch;

import java.util.ArrayList;
import java.util.List;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.bench.scan.RandomMatrix;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.ScanEngine;

/** Measures a pass: a bare scan of a given number of bytes. Not thread-safe. */
final class PassTimes {
    private static final int WAYS = 3;
    private static final int ROW_BYTES = 4096;
    /** Far more than any cache. A pass scans it several times, since the parties take most of the memory. */
    private static final long MAX_MATRIX_BYTES = 2L << 30;

    private static final int PASSES = 3;

    private final long bytes;
    private final List<Double> nanos = new ArrayList<>();

    PassTimes(long bytes) {
        this.bytes = bytes;
    }

    /** Measures a few more, after one that warms up. */
    void measure() throws Exception {
        int threads = Runtime.getRuntime().availableProcessors();
        ScanEngine engine = EngineChoice.AUTO.open(0);
        CarouselBench.Load load =
                new CarouselBench.Load(WAYS, ROW_BYTES, 1, Math.min(MAX_MATRIX_BYTES, bytes), threads, 1);
        try (RandomMatrix matrix = load.matrix(engine);
                CarouselBench.SingleQueryScans bare =
                        new CarouselBench.SingleQueryScans(matrix, load, threads, engine)) {
            long scans = Math.ceilDiv(bytes, matrix.bytes());
            for (int i = -1; i < PASSES; i++) {
                long begin = System.nanoTime();
                for (int scan = 0; scan < scans; scan++) {
                    bare.scan();
                }
                if (i >= 0) {
                    nanos.add((double) (System.nanoTime() - begin) * bytes / (scans * matrix.bytes()));
                }
            }
        }
    }

    double medianNanos() {
        return Spread.of(nanos).median();
    }
}

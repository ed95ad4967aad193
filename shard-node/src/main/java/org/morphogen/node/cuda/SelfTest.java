package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.DeltaPieceBuilder;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.node.engine.SegmentScan;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.DeltaEntries;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.memory.RowGatherer;
import org.morphogen.snapshot.ChunkId;

/**
 * Tests GPUs before they hold any chunks: runs every kernel once over a few rows and compares the results with those of
 * the plain Java engine. This also makes the driver load the kernels, so that no query has to wait for that.
 */
final class SelfTest {
    private static final int ROWS = 512;
    private static final int ROW_BYTES = 48;
    /** Numbers of keys to test with, one for each of the GPU functions that scan. */
    private static final int[] BATCHES = {1, 16, 32, 64};

    private static final long SEED = 1;

    private final byte[] plain = new byte[ROWS * ROW_BYTES];
    private final SegmentGeometry geometry = new SegmentGeometry(ROW_BYTES, 0, ROWS, 1);
    private final DpfDomain domain = new DpfDomain(ROWS);
    private final DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
    private final DpfEvaluator evaluator = new DpfEvaluator();
    private final DeltaPiece piece;

    private SelfTest() {
        new Random(SEED).nextBytes(plain);
        byte[] difference = new byte[ROW_BYTES];
        Arrays.fill(difference, (byte) 0x5a);
        piece = new DeltaPieceBuilder(new ChunkId("accounts", 0, 0), ROW_BYTES)
                .add(7, difference)
                .build();
    }

    /** Returns which GPU fails the test and why, in one sentence; empty if all work. */
    static Optional<String> of(CudaEngine engine, List<Gpu> gpus) {
        SelfTest test = new SelfTest();
        for (Gpu gpu : gpus) {
            try {
                if (!test.agrees(engine, gpu)) {
                    return Optional.of(
                            "GPU " + gpu.facts().index() + " (" + gpu.facts().name()
                                    + ") does not compute right; check it, or leave it out with CUDA_VISIBLE_DEVICES.");
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                return Optional.of("GPU " + gpu.facts().index() + " ("
                        + gpu.facts().name() + ") cannot be used: " + e.getMessage() + CudaEngine.ADVICE);
            }
        }
        return Optional.empty();
    }

    private boolean agrees(CudaEngine engine, Gpu gpu) {
        ChunkRows hostRows = new HostMemory(new MemoryBudget(Long.MAX_VALUE)).allocate(ROW_BYTES, ROWS, 0);
        try {
            return agrees(engine, gpu, filled(hostRows));
        } finally {
            hostRows.free();
        }
    }

    private boolean agrees(CudaEngine engine, Gpu gpu, ChunkRows hostRows) {
        ChunkRows gpuRows = GpuRows.allocate(gpu, ROW_BYTES, ROWS);
        try {
            filled(gpuRows);
            byte[] back = new byte[plain.length];
            gpuRows.read(0, ROWS, back, 0);
            byte[] last = new GpuRowGatherer(gpu)
                    .gather(List.of(new RowGatherer.Place(gpuRows, ROWS - 1)))
                    .getFirst();
            boolean equal = Arrays.equals(back, plain)
                    && Arrays.equals(last, Arrays.copyOfRange(plain, plain.length - ROW_BYTES, plain.length))
                    && sameSums(engine.newScan(), gpuRows, hostRows);
            merge(gpuRows);
            merge(hostRows);
            return equal && sameSums(engine.newScan(), gpuRows, hostRows);
        } finally {
            gpuRows.free();
        }
    }

    private ChunkRows filled(ChunkRows rows) {
        rows.write(MemorySegment.ofArray(plain), 0);
        rows.written();
        return rows;
    }

    private void merge(ChunkRows rows) {
        rows.xor(each -> each.entry(piece, 0));
    }

    private boolean sameSums(SegmentScan scan, ChunkRows gpuRows, ChunkRows hostRows) {
        SegmentScan reference = new ScalarEngine().newScan();
        for (int count : BATCHES) {
            DpfKey[] keys = new DpfKey[count];
            Arrays.setAll(keys, key -> generator.generate(domain, key).of(key % 2));
            Accumulators found = new Accumulators(count, ROW_BYTES);
            Accumulators expected = new Accumulators(count, ROW_BYTES);
            scan.scan(batch(keys, gpuRows), found);
            reference.scan(batch(keys, hostRows), expected);
            if (!Arrays.equals(found.toBytes(), expected.toBytes())) {
                return false;
            }
        }
        return true;
    }

    private SegmentKeyBatch batch(DpfKey[] keys, ChunkRows rows) {
        SegmentKeyBatch batch = new SegmentKeyBatch();
        batch.begin(geometry, rows, 0, 0);
        DeltaEntries differences = new DeltaEntries(0, ROWS);
        differences.add(piece);
        batch.correct(differences, keys.length);
        for (DpfKey key : keys) {
            DpfNodes root = new DpfNodes();
            evaluator.expand(key, 0, 0, 1, root);
            batch.add(key, root);
        }
        return batch;
    }
}

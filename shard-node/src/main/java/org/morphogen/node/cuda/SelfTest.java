package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.morphogen.addressing.HashSeed;
import org.morphogen.addressing.Lanes;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.DeltaPieceBuilder;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.DeltaEntries;
import org.morphogen.node.memory.RowGatherer;
import org.morphogen.snapshot.ChunkId;

/**
 * Tests GPUs before they hold any chunks: runs every kernel over rows as wide as the tables', and compares the sums with
 * rows that are selected one by one. This also makes the driver load the kernels, so that no query has to wait for that.
 */
final class SelfTest {
    private static final int FEW_ROWS = 256;

    /** One for each kernel that scans. The first has a portfolio's lanes and two stripes, and several blocks share a stripe. */
    private static final List<Case> CASES = List.of(
            new Case(560, Lanes.stripeRows(560) + FEW_ROWS, 10, 3),
            new Case(4096, FEW_ROWS, 8, 1),
            new Case(2048, FEW_ROWS, 32, 1),
            new Case(560, FEW_ROWS, 64, 1));

    private record Case(int rowBytes, int rows, int lanes, int keysPerLane) {}

    private final int rowBytes;
    private final int rows;
    private final Lanes lanes;
    private final byte[] plain;
    private final byte[] changed;
    private final DeltaPiece piece;
    private final List<DpfKey> keys;
    private final DpfEvaluator evaluator = new DpfEvaluator();

    private SelfTest(Case size) {
        rowBytes = size.rowBytes();
        rows = size.rows();
        lanes = new Lanes(size.lanes(), size.keysPerLane(), new HashSeed(1, 2), rowBytes);
        plain = new byte[rows * rowBytes];
        new SplittableRandom(1).nextBytes(plain);
        // The delta clears the last row.
        piece = new DeltaPieceBuilder(new ChunkId("accounts", 0, 0), rowBytes)
                .add(rows - 1, lastRows(1))
                .build();
        changed = plain.clone();
        Arrays.fill(changed, plain.length - rowBytes, plain.length, (byte) 0);
        DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
        keys = IntStream.range(0, lanes.keys())
                .mapToObj(key -> generator.generate(new DpfDomain(rows), key).of(key % 2))
                .toList();
    }

    /** Returns which GPU fails the test and why, in one sentence; empty if all work. */
    static Optional<String> of(List<Gpu> gpus) {
        for (Gpu gpu : gpus) {
            String name = "GPU " + gpu.facts().index() + " (" + gpu.facts().name() + ")";
            try {
                if (!CASES.stream().allMatch(size -> new SelfTest(size).agrees(gpu))) {
                    return Optional.of(
                            name + " computes wrong results; check it, or exclude it with CUDA_VISIBLE_DEVICES.");
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                return Optional.of(name + " cannot be used: " + e.getMessage() + CudaEngine.ADVICE);
            }
        }
        return Optional.empty();
    }

    /** Each scan asks for the epoch at which the rows are not. */
    private boolean agrees(Gpu gpu) {
        ChunkRows onGpu = GpuRows.allocate(gpu, rowBytes, rows);
        try {
            onGpu.write(MemorySegment.ofArray(plain), 0);
            onGpu.written();
            boolean equal = readsBack(onGpu) && Arrays.equals(correctedSums(onGpu), expectedSums(changed));
            onGpu.xor(each -> each.entry(piece, 0));
            return equal && Arrays.equals(correctedSums(onGpu), expectedSums(plain));
        } finally {
            onGpu.free();
        }
    }

    private boolean readsBack(ChunkRows onGpu) {
        byte[] read = new byte[FEW_ROWS * rowBytes];
        onGpu.read(rows - FEW_ROWS, FEW_ROWS, read, 0);
        List<byte[]> gathered = onGpu.gatherer().orElseThrow().gather(List.of(new RowGatherer.Place(onGpu, rows - 1)));
        return Arrays.equals(read, lastRows(FEW_ROWS)) && Arrays.equals(gathered.getFirst(), lastRows(1));
    }

    private byte[] lastRows(int count) {
        return Arrays.copyOfRange(plain, (rows - count) * rowBytes, plain.length);
    }

    private byte[] correctedSums(ChunkRows onGpu) {
        SegmentKeyBatch batch = new SegmentKeyBatch();
        batch.begin(new SegmentGeometry(rowBytes, 0, Integer.highestOneBit(2 * rows - 1), 1), onGpu, 0, 0);
        DeltaEntries differences = new DeltaEntries(0, rows);
        differences.add(piece);
        batch.correct(differences, lanes.lanes());
        DpfNodes[] roots = new DpfNodes[keys.size()];
        for (int key = 0; key < roots.length; key++) {
            roots[key] = new DpfNodes();
            evaluator.expand(keys.get(key), 0, 0, 1, roots[key]);
        }
        batch.addInLanes(
                keys,
                roots,
                IntStream.iterate(0, row -> row < rows, row -> row + Lanes.stripeRows(rowBytes))
                        .mapToObj(lanes::keysOf)
                        .toList());
        Accumulators sums = new Accumulators(keys.size(), rowBytes);
        new CudaScan().scan(batch, sums);
        return sums.toBytes();
    }

    private byte[] expectedSums(byte[] content) {
        byte[] sums = new byte[keys.size() * rowBytes];
        byte[] leaf = new byte[DpfDomain.LEAF_BYTES];
        for (int first = 0; first < rows; first += DpfDomain.ROWS_PER_LEAF) {
            for (int key : lanes.keysOf(first)) {
                evaluator.leaves(keys.get(key), first / DpfDomain.ROWS_PER_LEAF, 1, leaf, 0);
                for (int row : BitSet.valueOf(leaf).stream().toArray()) {
                    for (int i = 0; i < rowBytes; i++) {
                        sums[key * rowBytes + i] ^= content[(first + row) * rowBytes + i];
                    }
                }
            }
        }
        return sums;
    }
}

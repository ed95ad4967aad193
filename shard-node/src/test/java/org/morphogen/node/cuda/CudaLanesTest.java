package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.HashSeed;
import org.morphogen.addressing.Lanes;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.carousel.ScanAbort;
import org.morphogen.node.carousel.ScanListener;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.server.fairness.Peer;
import org.morphogen.snapshot.ChunkGeometry;

/** A GPU scans a chunk at once, with other keys for each stripe. The chunk is the second of its way, and has two stripes and a bit. */
@Tag("gpu")
@NeedsTestGpus
class CudaLanesTest {
    private static final int ROW_BYTES = 4096;
    private static final int STRIPE = Lanes.stripeRows(ROW_BYTES);
    private static final ChunkGeometry GEOMETRY = new ChunkGeometry(ROW_BYTES, 6 * STRIPE + 128, 4 * STRIPE);
    private static final Lanes LANES = new Lanes(2, 3, new HashSeed(1, 2), ROW_BYTES);

    @Test
    void keysInLanesAndPlainOnesGetWhatTheScalarEngineGets() {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        byte[] rows = new byte[(int) GEOMETRY.bytes(1)];
        random.nextBytes(rows);
        DpfKeyGenerator generator = new DpfKeyGenerator(Seeds.secureRandom());
        List<DpfKey> keys = IntStream.range(0, LANES.keys())
                .mapToObj(_ -> generator
                        .generate(GEOMETRY.domain(), random.nextLong(GEOMETRY.rowsPerWay()))
                        .of(0))
                .toList();
        ScanEngine scalar = new ScalarEngine();

        try (TestGpus gpus = TestGpus.open(1)) {
            assertThat(scan(gpus.engine(), gpus.memory(), rows, keys))
                    .as("seed %d", seed)
                    .isDeepEqualTo(scan(scalar, scalar.memory(64 << 20, MemoryBanks.ONE), rows, keys));
        }
    }

    /** Returns the sums of a query with lanes, and of one with a plain key that is scanned at the same time. */
    private static byte[][] scan(ScanEngine engine, RowMemory memory, byte[] rows, List<DpfKey> keys) {
        ChunkMemory chunk = ChunkMemory.allocate(ROW_BYTES, GEOMETRY.rows(1), memory);
        chunk.rows().write(MemorySegment.ofArray(rows), 0);
        chunk.rows().written();
        try (ChunkLease lease = chunk.lease().orElseThrow();
                Carousel carousel = new Carousel(1, engine, memory.budget())) {
            List<WayScan.Chunk> chunks =
                    List.of(WayScan.Chunk.of(1, SegmentGeometry.of(GEOMETRY, memory.segmentBytes()), lease));
            CompletableFuture<byte[]> inLanes = start(carousel, new WayScan(0, keys, chunks, Optional.of(LANES)));
            CompletableFuture<byte[]> plain = start(carousel, new WayScan(0, keys.subList(0, 1), chunks));
            return new byte[][] {inLanes.join(), plain.join()};
        } finally {
            chunk.release();
        }
    }

    private static CompletableFuture<byte[]> start(Carousel carousel, WayScan way) {
        CompletableFuture<byte[]> sums = new CompletableFuture<>();
        carousel.submit(Peer.LOCAL, new ScanRequest(List.of(way), List.of()), Carousel.NO_DEADLINE, new ScanListener() {
            @Override
            public boolean isCancelled() {
                return false;
            }

            @Override
            public void completed(List<Accumulators> found) {
                sums.complete(found.getFirst().toBytes());
            }

            @Override
            public void aborted(ScanAbort why) {
                sums.completeExceptionally(new AssertionError(why));
            }
        });
        return sums;
    }
}

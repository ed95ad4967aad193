package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.morphogen.addressing.BatchCode;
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

/** Scans the second chunk of a way through a carousel, on a GPU and with the scalar engine. */
final class ComparedScans {
    private final ChunkGeometry geometry;
    private final byte[] rows;
    private final Random random = new Random(Seeds.seed());
    private final DpfKeyGenerator generator = new DpfKeyGenerator(Seeds.secureRandom());
    private final List<Function<List<WayScan.Chunk>, WayScan>> queries = new ArrayList<>();

    ComparedScans(int rowBytes, int rowCount) {
        int chunkRows = Integer.highestOneBit(2 * rowCount - 1);
        geometry = new ChunkGeometry(rowBytes, (long) chunkRows + rowCount, chunkRows);
        rows = new byte[rowCount * rowBytes];
        random.nextBytes(rows);
    }

    ComparedScans plain(int keys) {
        return add(keys, Optional.empty());
    }

    ComparedScans inLanes(int lanes, int keysPerLane) {
        return add(
                lanes * keysPerLane,
                Optional.of(new Lanes(lanes, keysPerLane, new HashSeed(1, 2), geometry.rowBytes())));
    }

    private ComparedScans add(int count, Optional<BatchCode> code) {
        List<DpfKey> keys = IntStream.range(0, count)
                .mapToObj(key -> generator
                        .generate(geometry.domain(), random.nextLong(geometry.rowsPerWay()))
                        .of(key % 2))
                .toList();
        queries.add(chunks -> new WayScan(0, keys, chunks, code));
        return this;
    }

    /** Submits all queries at once. */
    void assertEqualOn(TestGpus gpus) {
        ScanEngine scalar = new ScalarEngine();
        assertThat(scan(gpus.engine(), gpus.memory()))
                .as("seed %d, %s", Seeds.seed(), geometry)
                .containsExactlyElementsOf(scan(scalar, scalar.memory(64 << 20, MemoryBanks.ONE)));
    }

    private List<byte[]> scan(ScanEngine engine, RowMemory memory) {
        ChunkMemory chunk = ComparedChunk.loaded(memory, geometry.rowBytes(), geometry.rows(1), rows);
        try (ChunkLease lease = chunk.lease().orElseThrow();
                Carousel carousel = new Carousel(1, engine, memory.budget())) {
            List<WayScan.Chunk> chunks =
                    List.of(WayScan.Chunk.of(1, SegmentGeometry.of(geometry, memory.segmentBytes()), lease));
            List<CompletableFuture<byte[]>> started = queries.stream()
                    .map(query -> start(carousel, query.apply(chunks)))
                    .toList();
            return started.stream().map(CompletableFuture::join).toList();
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

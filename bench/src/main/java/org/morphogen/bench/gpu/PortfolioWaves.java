package org.morphogen.bench.gpu;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.addressing.HashSeed;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.addressing.Lanes;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.cuda.CudaEngine;
import org.morphogen.node.cuda.GpuProperties;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.snapshot.ChunkGeometry;

/**
 * A process that scans a portfolio's waves on a GPU for each line that it reads, and prints its threads' processor time for
 * one wave, in nanoseconds. It also runs on the jars of the last release, so it may use only classes that those have.
 */
public final class PortfolioWaves {
    static final int WAVES = 10;

    /** Mainnet's branches and then its groups, of accounts and of slots. */
    private static final List<List<Table>> ROUND_TRIPS = List.of(
            List.of(new Table(0.8e9, 560, 128, 1), new Table(5.4e9, 560, 256, 8)),
            List.of(new Table(26.3e9, 4096, 16, 1), new Table(87e9, 4096, 256, 1)));

    static final long MAINNET_BYTES = (long)
            ROUND_TRIPS.stream().flatMap(List::stream).mapToDouble(Table::bytes).sum();

    private record Table(double bytes, int rowBytes, int lookups, int messages) {}

    private PortfolioWaves() {}

    /** Takes the GPU's number, and the size to which the tables are scaled. */
    public static void main(String[] arguments) throws IOException {
        GpuProperties gpu = GpuBench.find(Integer.parseInt(arguments[0]));
        double scale = Double.parseDouble(arguments[1]) / MAINNET_BYTES;
        try (ScanEngine engine = CudaEngine.open(gpu);
                Carousel carousel = new Carousel(engine.scanThreads(), engine);
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            RowMemory memory = engine.memory(Long.MAX_VALUE, MemoryBanks.ONE);
            List<List<ScanRequest>> wave = ROUND_TRIPS.stream()
                    .map(trip -> trip.stream()
                            .flatMap(table -> queries(table, scale, memory))
                            .toList())
                    .toList();
            while (input.readLine() != null) {
                long before = processorNanos();
                for (int i = 0; i < WAVES; i++) {
                    wave.forEach(trip -> CarouselBench.scanAll(carousel, trip.size(), trip.iterator()::next));
                }
                System.out.println((processorNanos() - before) / WAVES);
            }
        }
    }

    /** The rows stay zero, and are freed when the process ends. */
    private static Stream<ScanRequest> queries(Table table, double scale, RowMemory memory) {
        int width = table.rowBytes();
        long leaves = (long) Math.ceil(table.bytes() * scale / width / DpfDomain.ROWS_PER_LEAF);
        ChunkGeometry geometry =
                new ChunkGeometry(width, leaves * DpfDomain.ROWS_PER_LEAF, ChunkGeometry.largestChunkRows(width));
        SegmentGeometry segments = SegmentGeometry.of(geometry, memory.segmentBytes());
        List<WayScan.Chunk> chunks = IntStream.range(0, geometry.chunksPerWay())
                .mapToObj(chunk -> new WayScan.Chunk(
                        chunk, segments, memory.allocate(width, geometry.rows(chunk), 0), 0, Optional.empty()))
                .toList();
        LaneChoice choice = LaneChoice.of(table.lookups(), (long) table.bytes() / width, width)
                .orElseThrow();
        Lanes lanes = new Lanes(choice.lanes(), choice.keysPerLane(), new HashSeed(1, 2), width);
        DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
        return Stream.generate(() -> Stream.generate(
                                () -> generator.generate(geometry.domain(), 0).of(0))
                        .limit(lanes.keys())
                        .toList())
                .limit(table.messages())
                .map(keys -> new ScanRequest(List.of(new WayScan(0, keys, chunks, Optional.of(lanes))), List.of()));
    }

    /** Leaves out the JVM's own threads, and the emulator's, which stand for the GPU. */
    private static long processorNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getAllThreadIds())
                .map(threads::getThreadCpuTime)
                .sum();
    }
}

package org.morphogen.bench.scan;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.morphogen.addressing.BatchCode;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.HostRows;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.snapshot.ChunkGeometry;

/** A matrix of random rows to scan, with several ways, in the same kind of memory that a shard node uses. */
public final class RandomMatrix implements AutoCloseable {
    private static final int LEAF_ROWS = 128;
    private static final int PIECE_ROWS = 8 << 10;
    private static final long SPARE_BYTES = 64 << 20;

    private final ChunkGeometry geometry;
    private final SegmentGeometry segments;
    private final List<List<ChunkMemory>> ways = new ArrayList<>();
    private final DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());

    /** Creates a matrix of about {@code bytes} bytes in the memory that this engine scans. */
    RandomMatrix(int wayCount, int rowBytes, long bytes, ScanEngine engine) {
        this(wayCount, rowBytes, bytes, engine.memory(bytes + SPARE_BYTES, MemoryBanks.ONE));
    }

    /** Creates a matrix of about {@code bytes} bytes in this memory, which may be that of a GPU. */
    public RandomMatrix(int wayCount, int rowBytes, long bytes, RowMemory memory) {
        long rowsPerWay = Math.max(LEAF_ROWS, bytes / wayCount / rowBytes / LEAF_ROWS * LEAF_ROWS);
        geometry = new ChunkGeometry(rowBytes, rowsPerWay, ChunkGeometry.largestChunkRows(rowBytes));
        segments = SegmentGeometry.of(geometry, memory.segmentBytes());
        for (int way = 0; way < wayCount; way++) {
            List<ChunkMemory> chunks = new ArrayList<>();
            for (int chunk = 0; chunk < geometry.chunksPerWay(); chunk++) {
                ChunkMemory filled = ChunkMemory.allocate(rowBytes, geometry.rows(chunk), memory);
                fill(filled.rows(), way * 1000L + chunk);
                filled.rows().written();
                chunks.add(filled);
            }
            ways.add(chunks);
        }
    }

    private static void fill(ChunkRows rows, long seed) {
        if (rows instanceof HostRows here) {
            fill(here.segment(), seed);
        } else {
            writeRepeatedly(rows, seed);
        }
    }

    /**
     * Fills a chunk with the same few rows again and again, since the content of rows does not matter for the time of a
     * scan.
     */
    private static void writeRepeatedly(ChunkRows rows, long seed) {
        int pieceRows = Math.min(rows.rows(), PIECE_ROWS);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment piece = arena.allocate((long) pieceRows * rows.rowBytes(), Long.BYTES);
            fill(piece, seed);
            for (int row = 0; row < rows.rows(); row += pieceRows) {
                int some = Math.min(pieceRows, rows.rows() - row);
                rows.write(piece.asSlice(0, (long) some * rows.rowBytes()), row);
            }
        }
    }

    private static void fill(MemorySegment rows, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (long at = 0; at < rows.byteSize(); at += Long.BYTES) {
            rows.set(ValueLayout.JAVA_LONG, at, random.nextLong());
        }
    }

    ChunkGeometry geometry() {
        return geometry;
    }

    /** Returns the size of all ways together, in bytes. */
    public long bytes() {
        return geometry.rowsPerWay() * geometry.rowBytes() * ways.size();
    }

    /** Returns the memory of all chunks, which must be main memory. Read it only while the matrix is open. */
    List<MemorySegment> memory() {
        return ways.stream()
                .flatMap(List::stream)
                .map(chunk -> ((HostRows) chunk.rows()).segment())
                .toList();
    }

    /**
     * Returns DPF keys for random rows, {@code keysPerWay} for each way. They are alternately keys for party 0 and for
     * party 1.
     */
    List<List<DpfKey>> keys(int keysPerWay) {
        List<List<DpfKey>> keys = new ArrayList<>();
        for (int way = 0; way < ways.size(); way++) {
            List<DpfKey> ofWay = new ArrayList<>();
            for (int key = 0; key < keysPerWay; key++) {
                long row = ThreadLocalRandom.current().nextLong(geometry.rowsPerWay());
                ofWay.add(generator.generate(geometry.domain(), row).of(key % 2));
            }
            keys.add(ofWay);
        }
        return keys;
    }

    /** Returns a request to scan the whole matrix with these keys. */
    ScanRequest scanRequest(List<List<DpfKey>> keys) {
        return scanRequest(keys, Optional.empty());
    }

    /** Returns such a request whose keys may lie in lanes or folds. */
    ScanRequest scanRequest(List<List<DpfKey>> keys, Optional<BatchCode> code) {
        List<ChunkLease> leases = new ArrayList<>();
        List<WayScan> wayScans = new ArrayList<>();
        for (int way = 0; way < ways.size(); way++) {
            List<WayScan.Chunk> chunks = new ArrayList<>();
            for (int chunk = 0; chunk < geometry.chunksPerWay(); chunk++) {
                ChunkLease lease = ways.get(way).get(chunk).lease().orElseThrow();
                leases.add(lease);
                chunks.add(WayScan.Chunk.of(chunk, segments, lease));
            }
            wayScans.add(new WayScan(way, keys.get(way), chunks, code));
        }
        return new ScanRequest(wayScans, leases);
    }

    @Override
    public void close() {
        ways.forEach(chunks -> chunks.forEach(ChunkMemory::release));
    }
}

package org.morphogen.bench.sizing;

import java.lang.foreign.MemorySegment;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.RowDifferences;
import org.morphogen.snapshot.ChunkGeometry;

/** A table whose chunks have a size but no rows. */
final class SimulatedTable {
    private static final int WAYS = 3;

    private final ChunkGeometry geometry;
    private final List<List<WayScan.Chunk>> ways;
    private final DpfKey key;

    private record NoRows(int rowBytes, int rows) implements ChunkRows {
        @Override
        public void write(MemorySegment plain, int firstRow) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void read(int firstRow, int count, byte[] into, int intoOffset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void xor(RowDifferences diffs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void free() {}
    }

    SimulatedTable(double gigabytes, int rowBytes, SimulatedServer server) {
        long leaves = (long) Math.ceil(gigabytes * 1e9 / WAYS / rowBytes / DpfDomain.ROWS_PER_LEAF);
        geometry =
                new ChunkGeometry(rowBytes, leaves * DpfDomain.ROWS_PER_LEAF, ChunkGeometry.largestChunkRows(rowBytes));
        key = new DpfKeyGenerator(new SecureRandom())
                .generate(geometry.domain(), 0)
                .party0();
        SegmentGeometry segments = SegmentGeometry.of(geometry, server.segmentBytes());
        ways = IntStream.range(0, WAYS).mapToObj(_ -> chunks(segments)).toList();
    }

    private List<WayScan.Chunk> chunks(SegmentGeometry segments) {
        return IntStream.range(0, geometry.chunksPerWay())
                .mapToObj(i -> new WayScan.Chunk(
                        i, segments, new NoRows(geometry.rowBytes(), geometry.rows(i)), 0, Optional.empty()))
                .toList();
    }

    long bytes() {
        return WAYS * geometry.rowsPerWay() * geometry.rowBytes();
    }

    /** Returns with how many keys a client has each row scanned for these lookups. */
    int keysPerRow(int lookups, boolean withFolds) {
        return Folds.of(lookups, geometry.rowsPerWay(), geometry.rowBytes())
                .filter(_ -> withFolds)
                .map(Folds::folds)
                .or(() -> LaneChoice.of(lookups, geometry.rowsPerWay(), geometry.rowBytes())
                        .map(LaneChoice::lanes))
                .orElse(lookups);
    }

    ScanRequest query(int keysPerRow) {
        List<DpfKey> keys = Collections.nCopies(keysPerRow, key);
        return new ScanRequest(
                IntStream.range(0, WAYS)
                        .mapToObj(way -> new WayScan(way, keys, ways.get(way)))
                        .toList(),
                List.of());
    }
}

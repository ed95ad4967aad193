package org.morphogen.coordinator.building.table;

import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.snapshot.ChunkGeometry;

/**
 * The division of a table's rows into buckets, so small that one fits into memory. Each has a region of a file, in which
 * the records of its rows gather before the rows are written.
 *
 * @param rows rows of each bucket but a way's last; a power of two, so that a chunk has whole buckets
 */
record Buckets(ChunkGeometry geometry, int rows) {
    private static final int MAX_BYTES = 64 << 20;

    static Buckets of(ChunkGeometry geometry) {
        int rows = Math.min(geometry.chunkRows(), Integer.highestOneBit(MAX_BYTES / geometry.rowBytes()));
        return new Buckets(geometry, rows);
    }

    int perWay() {
        return (int) Math.ceilDiv(geometry.rowsPerWay(), rows);
    }

    int count() {
        return CandidateRows.WAYS * perWay();
    }

    /** Returns the bucket with this row. */
    int of(int way, long row) {
        return way * perWay() + (int) (row / rows);
    }

    /** Returns where the region of a bucket starts in the file. Regions are larger than needed; the rest takes no space. */
    long regionAt(int bucket) {
        // A record of 10 bytes or more takes 4 more here than in its row.
        return bucket * (3L * rows * geometry.rowBytes() / 2);
    }
}

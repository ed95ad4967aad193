package org.morphogen.coordinator.building.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ManifestCodec;

/** Computes what building tables takes, so that a build which cannot finish stops before hours of work. */
public final class TableNeeds {
    /** Maximum size of a chunk's entry in the manifest, in bytes. */
    static final int MAX_ENTRY_BYTES = 320;
    /** Maximum number of chunks in a snapshot, over all tables. */
    static final long MAX_CHUNKS = ManifestCodec.MAX_BYTES / MAX_ENTRY_BYTES - 1000;

    private TableNeeds() {}

    /**
     * Fails with CAPACITY_LACKING if heap or disk are too small for the tables that are not sorted yet, and with
     * SETTINGS_INVALID if they would have more chunks than a manifest can name.
     *
     * @param tables the tables in the order in which they are built
     * @param records returns the file with the records of a table; it does not exist any more once the table is sorted
     * @param snapshot the folder in which the chunks go
     */
    public static void require(List<TableLayout> tables, Function<String, Path> records, Path snapshot)
            throws IOException {
        long chunks = 0;
        long diskBytes = 0;
        long maxDiskBytes = 0;
        long sortedBytesBefore = 0;
        for (TableLayout table : tables) {
            Path file = records.apply(table.name());
            if (!Files.exists(file)) {
                continue;
            }
            try (RecordFile read = new RecordFile(file)) {
                RowCount rows = RowCount.of(table, read);
                rows.requireIndexable();
                rows.requireHeap();
                int rowBytes = table.schema().rowBytes();
                chunks += (long) CandidateRows.WAYS
                        * new ChunkGeometry(rowBytes, rows.perWay(), table.chunkRows()).chunksPerWay();
                // The records are there twice for a moment, and those of the table before, which is written meanwhile.
                // Then
                // the sorted ones and the rows are there.
                long sortedBytes = read.contentBytes() + RecordSpreader.HEAD_BYTES * read.records();
                maxDiskBytes = Math.max(maxDiskBytes, diskBytes + sortedBytesBefore + sortedBytes);
                diskBytes += CandidateRows.WAYS * rows.perWay() * rowBytes - Files.size(file);
                maxDiskBytes = Math.max(maxDiskBytes, diskBytes + sortedBytes);
                sortedBytesBefore = sortedBytes;
            }
        }
        requireChunks(chunks);
        requireDisk(maxDiskBytes, snapshot);
    }

    /** Fails with SETTINGS_INVALID for more than {@link #MAX_CHUNKS} chunks. */
    static void requireChunks(long chunks) {
        if (chunks > MAX_CHUNKS) {
            throw FailureReason.SETTINGS_INVALID
                    .because("chunk-rows: the tables would have " + chunks + " chunks, more than the " + MAX_CHUNKS
                            + " that a manifest can hold; increase --chunk-rows.")
                    .with("chunks", Long.toString(chunks))
                    .with("limit", Long.toString(MAX_CHUNKS));
        }
    }

    private static void requireDisk(long bytes, Path folder) throws IOException {
        long free = Files.getFileStore(folder).getUsableSpace();
        if (bytes > free) {
            throw FailureReason.CAPACITY_LACKING
                    .because("The tables need " + (bytes >> 20) + " MiB more on the disk holding " + folder
                            + ", which has "
                            + (free >> 20)
                            + " MiB free. Free up space, then rerun the command; progress is kept.")
                    .with("neededBytes", Long.toString(bytes));
        }
    }
}

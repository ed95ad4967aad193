package org.morphogen.coordinator.building.table;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.journal.BuildJournal;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * Builds the rows of tables from their records in two steps: {@link #sort} finds a row for each record and brings the
 * records into the order of the rows, and {@link #write} writes chunk after chunk. The first step, and each chunk, are kept
 * if the build stops. While one thread writes a table, another one may sort the next.
 */
public final class TableBuilder {
    private final Path snapshot;
    private final BuildJournal journal;
    private final MasterSeed seed;
    private final BuildListener listener;

    /** Creates a builder that writes chunks into the folder {@code snapshot}. */
    public TableBuilder(Path snapshot, BuildJournal journal, MasterSeed seed, BuildListener listener) {
        this.snapshot = snapshot;
        this.journal = journal;
        this.seed = seed;
        this.listener = listener;
    }

    /**
     * What the journal keeps of sorted records.
     *
     * @param attempt how many seeds had been tried in vain
     * @param bucketBytes the number of bytes that each bucket has in the file
     */
    public record SortedRecords(int attempt, long rowsPerWay, long records, List<Long> bucketBytes) {}

    /** A table whose records lie in a file in the order of their rows. */
    public record SortedTable(TableLayout layout, Path file, SortedRecords records) {}

    /**
     * Finds a row for each record, and sorts the records by row.
     *
     * @param file the table's records: for each key what stands between tag and seal of its row, without the last zeros, or
     *     the content of its item. The file is removed
     */
    public SortedTable sort(TableLayout table, Path file, DuplicateKeys duplicates, BuildWorkers workers)
            throws IOException {
        String step = sortingStep(table.name());
        Path sortedFile = file.resolveSibling(table.name() + ".sorted");
        Optional<SortedRecords> before = journal.find(step, SortedRecords.class);
        SortedRecords sorted = before.isPresent() ? before.get() : sort(table, file, sortedFile, duplicates, workers);
        if (before.isEmpty()) {
            journal.done(step, sorted);
        }
        Files.deleteIfExists(file);
        return new SortedTable(table, sortedFile, sorted);
    }

    /** Returns whether a build has sorted a table, which settles its size. */
    public static boolean isSorted(BuildJournal journal, String table) {
        return journal.find(sortingStep(table), SortedRecords.class).isPresent();
    }

    private static String sortingStep(String table) {
        return "sorted " + table;
    }

    private SortedRecords sort(TableLayout table, Path file, Path into, DuplicateKeys duplicates, BuildWorkers workers)
            throws IOException {
        try (RecordFile records = new RecordFile(file)) {
            RecordPlacement placement = new RecordPlacer(table, records, seed, workers, listener).place(duplicates);
            List<Long> bytes = RecordSpreader.spread(
                    records,
                    placement,
                    Buckets.of(geometry(table, placement.rowsPerWay())),
                    into,
                    workers,
                    done -> listener.progress(table.name(), Stage.SORTING, done, records.records()));
            return new SortedRecords(placement.attempt(), placement.rowsPerWay(), records.records(), bytes);
        }
    }

    /** Writes the chunks of a table, and removes the file with its records. */
    public TableManifest write(SortedTable table, BuildWorkers workers) throws IOException {
        TableManifest manifest = write(table.layout(), table.records(), table.file(), workers);
        Files.deleteIfExists(table.file());
        return manifest;
    }

    private static ChunkGeometry geometry(TableLayout table, long rowsPerWay) {
        return new ChunkGeometry(table.schema().rowBytes(), rowsPerWay, table.chunkRows());
    }

    private TableManifest write(TableLayout table, SortedRecords sorted, Path sortedFile, BuildWorkers workers)
            throws IOException {
        ChunkGeometry geometry = geometry(table, sorted.rowsPerWay());
        List<ChunkId> chunks = IntStream.range(0, CandidateRows.WAYS * geometry.chunksPerWay())
                .mapToObj(i -> new ChunkId(table.name(), i / geometry.chunksPerWay(), i % geometry.chunksPerWay()))
                .toList();
        Bytes32[] digests = new Bytes32[chunks.size()];
        AtomicLong rows = new AtomicLong();
        long allRows = CandidateRows.WAYS * geometry.rowsPerWay();
        // The file is gone if a build has stopped after its last chunk.
        try (FileChannel file = FileChannel.open(
                sortedFile, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            workers.forEach(chunks.size(), i -> {
                ChunkId chunk = chunks.get(i);
                digests[i] = digest(chunk).orElseGet(() -> {
                    ChunkWriter writer =
                            new ChunkWriter(table.schema(), Buckets.of(geometry), file, sorted.bucketBytes());
                    return write(
                            writer,
                            chunk,
                            done -> listener.progress(table.name(), Stage.WRITING, rows.addAndGet(done), allRows));
                });
            });
        }
        return new TableManifest(
                table.name(),
                table.schema().name(),
                table.schema().rowBytes(),
                CandidateRows.WAYS,
                sorted.rowsPerWay(),
                table.chunkRows(),
                sorted.records(),
                TableSeeds.derive(seed.bytes(), table.name(), CandidateRows.WAYS, sorted.attempt()),
                IntStream.range(0, digests.length)
                        .mapToObj(i -> entry(geometry, chunks.get(i), digests[i]))
                        .toList());
    }

    private Optional<Bytes32> digest(ChunkId chunk) {
        return journal.find(chunk.fileName(), Bytes32.class);
    }

    private Bytes32 write(ChunkWriter writer, ChunkId chunk, LongConsumer written) {
        try {
            Bytes32 digest = writer.write(snapshot, chunk, written);
            journal.done(chunk.fileName(), digest);
            return digest;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ChunkEntry entry(ChunkGeometry geometry, ChunkId chunk, Bytes32 digest) {
        return new ChunkEntry(
                chunk.way(),
                chunk.index(),
                geometry.firstRow(chunk.index()),
                geometry.rows(chunk.index()),
                chunk.fileName(),
                digest);
    }
}

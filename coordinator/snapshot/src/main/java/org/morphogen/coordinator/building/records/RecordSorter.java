package org.morphogen.coordinator.building.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sorts records by key, as unsigned bytes, spilling to sorted files when they do not fit in memory. Records with equal
 * keys keep the order in which they were added. Not thread-safe.
 */
public final class RecordSorter implements AutoCloseable {
    /** Bytes of records that a sorter holds in memory unless told otherwise. */
    public static final long DEFAULT_BYTES = 64 << 20;

    private final Path folder;
    private final String name;
    private final long maxBytes;
    private Records newest = new Records();
    private final List<Path> files = new ArrayList<>();
    /** Files that the caller supplied already sorted. */
    private final List<Path> sorted = new ArrayList<>();

    /**
     * Creates a sorter without records.
     *
     * @param folder where its files go while it is open
     * @param name beginning of the names of these files
     * @param maxBytes how many bytes of records stay in memory
     */
    public RecordSorter(Path folder, String name, long maxBytes) {
        this.folder = folder;
        this.name = name;
        this.maxBytes = maxBytes;
    }

    public void add(byte[] key, byte[] content) throws IOException {
        newest.add(key, content);
        if (newest.bytes() >= maxBytes) {
            writeNewest();
        }
    }

    /** Adds the records of a file in which they ascend. The file stays as it is, and must be there until the end. */
    public void addSorted(Path file) {
        sorted.add(file);
    }

    /** Receives records in the order of their keys. */
    @FunctionalInterface
    public interface Target {
        /** Receives the next record. */
        void add(byte[] key, byte[] content) throws IOException;
    }

    /** Passes all records on in their order. No more can be added then. */
    public void writeTo(Target target) throws IOException {
        try (SortedRecords records = read()) {
            while (records.advance()) {
                target.add(records.key(), records.content());
            }
        }
    }

    /**
     * Returns all records in their order, each time it is called. No more can be added then. Close them before the
     * sorter.
     */
    public SortedRecords read() throws IOException {
        writeNewest();
        newest = new Records();
        return new SortedRecords(Stream.concat(sorted.stream(), files.stream()).toList());
    }

    private void writeNewest() throws IOException {
        if (newest.count() == 0) {
            return;
        }
        int[] order = IntStream.range(0, newest.count())
                .boxed()
                .parallel()
                .sorted(newest::compareKeys)
                .mapToInt(Integer::intValue)
                .toArray();
        Path file = folder.resolve(name + "-" + files.size());
        files.add(file);
        try (RecordWriter writer = new RecordWriter(file)) {
            for (int record : order) {
                writer.addAll(newest, record, record + 1);
            }
            writer.flush();
        }
        newest.clear();
    }

    /** Removes the files that the sorter has written. */
    @Override
    public void close() throws IOException {
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}

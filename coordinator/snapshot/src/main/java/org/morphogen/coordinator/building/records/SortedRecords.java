package org.morphogen.coordinator.building.records;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Goes through the records of several files, in each of which they ascend, in the order of their keys. Records with
 * equal keys come in the order of the files. Memory holds one block of each file. Not thread-safe.
 */
public final class SortedRecords implements AutoCloseable {
    private final List<RecordFile> files = new ArrayList<>();
    private final PriorityQueue<Source> others = new PriorityQueue<>();
    /** The cursor at the current record; none before the first and after the last. */
    private final List<Source> current = new ArrayList<>(1);

    private record Source(int number, RecordCursor cursor) implements Comparable<Source> {
        private static final Comparator<Source> ORDER =
                Comparator.comparing(Source::cursor, RecordCursor::compareKey).thenComparingInt(Source::number);

        @Override
        public int compareTo(Source other) {
            return ORDER.compare(this, other);
        }
    }

    /** Opens the files, and stands before the first record. */
    SortedRecords(List<Path> sorted) throws IOException {
        try {
            for (Path file : sorted) {
                files.add(new RecordFile(file));
                add(new Source(files.size(), new RecordCursor(files.getLast())));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void add(Source source) {
        if (source.cursor.advance()) {
            others.add(source);
        }
    }

    /** Moves to the next record; returns false after the last one. */
    public boolean advance() {
        if (!current.isEmpty()) {
            add(current.removeFirst());
        }
        if (others.isEmpty()) {
            return false;
        }
        current.add(others.remove());
        return true;
    }

    /** Returns a copy of the current record's key. */
    public byte[] key() {
        return current.getFirst().cursor.key();
    }

    /** Returns a copy of the current record's content. */
    public byte[] content() {
        return current.getFirst().cursor.content();
    }

    /** Adds the current record to a list. */
    public void addTo(Records records) {
        current.getFirst().cursor.addTo(records);
    }

    /** Compares the first bytes of the current record's key with these, as unsigned bytes. */
    public int compareKeyStart(byte[] with) {
        return current.getFirst().cursor.compareKeyStart(with);
    }

    @Override
    public void close() throws IOException {
        for (RecordFile file : files) {
            file.close();
        }
    }
}

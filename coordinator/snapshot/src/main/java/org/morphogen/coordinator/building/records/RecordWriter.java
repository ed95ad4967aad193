package org.morphogen.coordinator.building.records;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.morphogen.runtime.disk.NewFile;

/**
 * Writes records to a new file, in blocks of {@value #BLOCK_BYTES} bytes and more. A block is: number of records, bytes
 * of keys, bytes of contents (4 bytes each); where each key ends, where each content ends (4 bytes each); keys; contents.
 * Not thread-safe.
 */
public final class RecordWriter implements Closeable {
    static final int BLOCK_BYTES = 4 << 20;
    static final int HEAD_BYTES = 3 * Integer.BYTES;

    private final NewFile out;
    private final Records block = new Records();
    private long written;

    /** How much of a file is safe on disk. */
    public record Length(long bytes, long records) {
        /** The length of a new file. */
        public static final Length ZERO = new Length(0, 0);
    }

    /** Creates the file, or replaces one that an earlier build has left unfinished. */
    public RecordWriter(Path file) throws IOException {
        this(file, Length.ZERO);
    }

    /** Goes on with a file where an earlier build has called {@link #finish}. */
    public RecordWriter(Path file, Length kept) throws IOException {
        out = new NewFile(file, kept.bytes());
        written = kept.records();
    }

    public void add(byte[] key, byte[] content) throws IOException {
        add(key, 0, key.length, content, 0, content.length);
    }

    /** Adds a record with these bytes. */
    public void add(byte[] key, int keyAt, int keyBytes, byte[] content, int contentAt, int contentBytes)
            throws IOException {
        block.add(key, keyAt, keyBytes, content, contentAt, contentBytes);
        writeIfFull();
    }

    /** Adds some records of a list, from {@code first} up to {@code end}. */
    public void addAll(Records records, int first, int end) throws IOException {
        block.addAll(records, first, end);
        writeIfFull();
    }

    /** Returns the number of records added so far. */
    public long records() {
        return written + block.count();
    }

    private void writeIfFull() throws IOException {
        if (block.bytes() >= BLOCK_BYTES) {
            writeBlock();
        }
    }

    private void writeBlock() throws IOException {
        int count = block.count();
        int keyBytes = block.keyAt(count);
        int contentBytes = block.contentAt(count);
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES + 2 * Integer.BYTES * count);
        head.putInt(count).putInt(keyBytes).putInt(contentBytes);
        head.asIntBuffer().put(block.keyEnds, 0, count).put(block.contentEnds, 0, count);
        out.append(head.rewind());
        out.append(ByteBuffer.wrap(block.keys(), 0, keyBytes));
        out.append(ByteBuffer.wrap(block.contents(), 0, contentBytes));
        written += count;
        block.clear();
    }

    /** Makes sure that all records so far survive a crash; more may follow. Without this call the file is incomplete. */
    public Length finish() throws IOException {
        flush();
        out.finish();
        return new Length(out.bytes(), written);
    }

    /** Writes the last records. That is enough for a file that no later build reads. */
    void flush() throws IOException {
        if (block.count() > 0) {
            writeBlock();
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}

package org.morphogen.coordinator.building.records;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads records, block by block, from a file that a {@link RecordWriter} has finished. Thread-safe. A failing disk makes
 * reading methods fail with UncheckedIOException.
 */
public final class RecordFile implements AutoCloseable {
    private final FileChannel channel;
    private final List<Block> blocks = new ArrayList<>();
    private final long records;
    private final long contentBytes;

    /** Where a block starts in the file, the number of its first record, and its sizes. */
    private record Block(long at, long first, int records, int keyBytes, int contentBytes) {
        private long endsAt() {
            return at + RecordWriter.HEAD_BYTES;
        }

        private long keysAt() {
            return endsAt() + 2L * Integer.BYTES * records;
        }

        private long end() {
            return keysAt() + keyBytes + contentBytes;
        }
    }

    /** Opens a file. */
    public RecordFile(Path file) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.READ);
        long size = channel.size();
        long count = 0;
        long contents = 0;
        for (long at = 0; at < size; at = blocks.getLast().end()) {
            ByteBuffer head = read(at, RecordWriter.HEAD_BYTES);
            blocks.add(new Block(at, count, head.getInt(), head.getInt(), head.getInt()));
            count += blocks.getLast().records;
            contents += blocks.getLast().contentBytes;
        }
        records = count;
        contentBytes = contents;
    }

    public long records() {
        return records;
    }

    /** Returns the number of bytes that all contents have together. */
    public long contentBytes() {
        return contentBytes;
    }

    public int blocks() {
        return blocks.size();
    }

    /** Returns the number of a block's first record, counted from 0 in the whole file. */
    public long firstRecord(int block) {
        return blocks.get(block).first;
    }

    /** Replaces a list's records by those of a block. */
    public void read(int block, Records into) {
        readKeys(block, into);
        Block found = blocks.get(block);
        into.reserve(found.records, found.keyBytes, found.contentBytes);
        read(found.end() - found.contentBytes, into.contents, found.contentBytes);
    }

    /**
     * Replaces a list's records by those of a block, but leaves their contents unread: only keys and lengths can be
     * used.
     */
    public void readKeys(int block, Records into) {
        Block found = blocks.get(block);
        into.clear();
        into.reserve(found.records, found.keyBytes, 0);
        ByteBuffer ends = read(found.endsAt(), 2 * Integer.BYTES * found.records);
        ends.asIntBuffer().get(into.keyEnds, 0, found.records).get(into.contentEnds, 0, found.records);
        read(found.keysAt(), into.keys, found.keyBytes);
        into.count = found.records;
    }

    /** Returns the key of one record, given its number in the whole file. */
    public byte[] key(long record) {
        Block block = blockOf(record);
        return one(block.endsAt(), block.keysAt(), (int) (record - block.first));
    }

    /** Returns the content of one record, given its number in the whole file. */
    public byte[] content(long record) {
        Block block = blockOf(record);
        return one(block.endsAt() + (long) Integer.BYTES * block.records, block.keysAt() + block.keyBytes, (int)
                (record - block.first));
    }

    private Block blockOf(long record) {
        int first = 0;
        int end = blocks.size();
        while (end - first > 1) {
            int middle = (first + end) / 2;
            if (blocks.get(middle).first <= record) {
                first = middle;
            } else {
                end = middle;
            }
        }
        return blocks.get(first);
    }

    private byte[] one(long endsAt, long bytesAt, int index) {
        int from = index == 0
                ? 0
                : read(endsAt + (long) Integer.BYTES * (index - 1), Integer.BYTES)
                        .getInt();
        int end = read(endsAt + (long) Integer.BYTES * index, Integer.BYTES).getInt();
        return read(bytesAt + from, end - from).array();
    }

    private ByteBuffer read(long at, int bytes) {
        byte[] read = new byte[bytes];
        read(at, read, bytes);
        return ByteBuffer.wrap(read);
    }

    private void read(long at, byte[] into, int bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(into, 0, bytes);
        try {
            while (buffer.hasRemaining()) {
                if (channel.read(buffer, at + buffer.position()) < 0) {
                    throw new IOException("a file of the unfinished build is truncated");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}

package org.morphogen.coordinator.building.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.morphogen.row.RowItem;

/** Reads one bucket after the other, and finds the records of each row. Not thread-safe. */
final class BucketReader {
    private static final int NONE = -1;

    private final FileChannel file;
    private byte[] bytes = new byte[0];
    private ByteBuffer fields = ByteBuffer.wrap(bytes);
    /** Where the last record of each row starts. In place of its row, a record then has the start of the one before. */
    private int[] last = new int[0];

    BucketReader(FileChannel file) {
        this.file = file;
    }

    /** Reads a bucket with this many rows from its region. */
    void read(long regionAt, int length, int rows) throws IOException {
        if (bytes.length < length) {
            bytes = new byte[length];
            fields = ByteBuffer.wrap(bytes);
        }
        ByteBuffer into = ByteBuffer.wrap(bytes, 0, length);
        while (into.hasRemaining()) {
            if (file.read(into, regionAt + into.position()) < 0) {
                throw new IOException("a file of the unfinished build is truncated");
            }
        }
        last = last.length < rows ? new int[rows] : last;
        Arrays.fill(last, NONE);
        for (int at = 0; at < length; at = contentAt(at) + contentBytes(at)) {
            int row = fields.getInt(at);
            fields.putInt(at, last[row]);
            last[row] = at;
        }
    }

    /** Returns the records of a row of the bucket, in any order. */
    List<RowItem> items(int row) {
        List<RowItem> items = new ArrayList<>(4);
        for (int at = last[row]; at != NONE; at = fields.getInt(at)) {
            items.add(new RowItem(tag(at), bytes, contentAt(at), contentAt(at) + contentBytes(at)));
        }
        return items;
    }

    /** Returns whether a row has no record. */
    boolean isEmpty(int row) {
        return last[row] == NONE;
    }

    /** Returns the tag of a row's only record. */
    long tagOfRow(int row) {
        return tag(last[row]);
    }

    /** Copies the content of a row's only record. */
    void copyContent(int row, byte[] into, int offset) {
        int at = last[row];
        System.arraycopy(bytes, contentAt(at), into, offset, contentBytes(at));
    }

    private long tag(int at) {
        return fields.getLong(at + Integer.BYTES);
    }

    private int contentBytes(int at) {
        return Short.toUnsignedInt(fields.getShort(at + Integer.BYTES + Long.BYTES));
    }

    private static int contentAt(int at) {
        return at + RecordSpreader.HEAD_BYTES;
    }
}

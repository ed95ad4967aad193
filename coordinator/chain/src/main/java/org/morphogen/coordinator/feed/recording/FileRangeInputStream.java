package org.morphogen.coordinator.feed.recording;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;

/**
 * Reads a range of a file as a stream. Uses a {@link RandomAccessFile}, because an interrupt would close a file channel
 * for good.
 */
final class FileRangeInputStream extends InputStream {
    private final RandomAccessFile file;
    private final long end;
    private long at;

    FileRangeInputStream(RandomAccessFile file, long start, long end) {
        this.file = file;
        this.at = start;
        this.end = end;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (at >= end) {
            return -1;
        }
        file.seek(at);
        int read = file.read(into, offset, (int) Math.min(length, end - at));
        at += Math.max(0, read);
        return read;
    }
}

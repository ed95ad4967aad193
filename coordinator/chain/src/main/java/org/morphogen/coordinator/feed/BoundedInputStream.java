package org.morphogen.coordinator.feed;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A stream that reads a node's reply, and fails once more than {@code limit} bytes have been read. */
final class BoundedInputStream extends FilterInputStream {
    private final long limit;
    private long left;

    BoundedInputStream(InputStream in, long limit) {
        super(in);
        this.limit = limit;
        this.left = limit;
    }

    @Override
    public int read() throws IOException {
        int read = super.read();
        count(read < 0 ? 0 : 1);
        return read;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int read = super.read(into, offset, length);
        count(Math.max(0, read));
        return read;
    }

    private void count(int bytes) throws IOException {
        left -= bytes;
        if (left < 0) {
            throw new InvalidJsonException("reply: is longer than " + limit + " bytes");
        }
    }
}

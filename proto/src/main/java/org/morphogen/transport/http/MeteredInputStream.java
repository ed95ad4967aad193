package org.morphogen.transport.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reports after each read how many bytes have been read in all, for progress or for a limit. */
public final class MeteredInputStream extends FilterInputStream {
    private final Meter meter;
    private long total;

    /** Receives the total; an exception ends the read. */
    @FunctionalInterface
    public interface Meter {
        void reached(long bytes) throws IOException;
    }

    public MeteredInputStream(InputStream in, Meter meter) {
        super(in);
        this.meter = meter;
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

    @Override
    public long skip(long bytes) throws IOException {
        long skipped = super.skip(bytes);
        count(skipped);
        return skipped;
    }

    private void count(long bytes) throws IOException {
        total += bytes;
        meter.reached(total);
    }
}

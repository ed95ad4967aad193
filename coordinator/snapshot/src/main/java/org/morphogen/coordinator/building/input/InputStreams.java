package org.morphogen.coordinator.building.input;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.morphogen.transport.http.MeteredInputStream;

/** Wraps the stream of an input, to decompress it and to measure how much has been read. */
public final class InputStreams {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int GZIP_MAGIC_1 = 0x1f;
    private static final int GZIP_MAGIC_2 = 0x8b;

    private InputStreams() {}

    /**
     * Decompresses gzip data, which is recognised by its first two bytes; returns other data unchanged. The stream supports
     * marks.
     */
    public static InputStream unpacked(InputStream raw) throws IOException {
        InputStream in = new BufferedInputStream(raw, BUFFER_BYTES);
        in.mark(2);
        boolean gzip = in.read() == GZIP_MAGIC_1 && in.read() == GZIP_MAGIC_2;
        in.reset();
        return gzip ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES) : in;
    }

    /**
     * Returns a stream that reads from {@code raw} and reports the total number of bytes read so far after each read.
     */
    public static InputStream metered(InputStream raw, LongConsumer bytesRead) {
        return new MeteredInputStream(raw, bytesRead::accept);
    }
}

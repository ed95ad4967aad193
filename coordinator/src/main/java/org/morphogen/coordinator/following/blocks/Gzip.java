package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Compresses what is sent to clients. */
final class Gzip {
    private static final int BUFFER_BYTES = 16 << 10;

    private Gzip() {}

    /** Uses the fastest level: hashes and signatures gain nothing from a higher one, and clients wait meanwhile. */
    static ByteString pack(ByteString bytes) {
        return pack(bytes, Deflater.BEST_SPEED);
    }

    static ByteString pack(ByteString bytes, int level) {
        ByteString.Output packed = ByteString.newOutput();
        try (OutputStream gzip = new LeveledStream(packed, level)) {
            bytes.writeTo(gzip);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // One array has no unused room, which caches would not count.
        return UnsafeByteOperations.unsafeWrap(packed.toByteString().toByteArray());
    }

    private static final class LeveledStream extends GZIPOutputStream {
        LeveledStream(OutputStream out, int level) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(level);
        }
    }
}

package org.morphogen.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

/**
 * Computes the digest of a chunk's rows that manifests and nodes state: the SHA-256 of the SHA-256s of the chunk's
 * parts, in order. A part has as many times 1024 rows as fit into 4 MiB; the last one has the remaining rows. So
 * several threads can compute the digest together. An instance takes the rows one after another; it is not thread-safe.
 */
public final class ChunkDigest {
    private static final int MAX_PART_BYTES = 4 << 20;
    private static final int GROUP_ROWS = 1024;
    /** Faster than most disks, and few enough to leave a node time for lookups. */
    private static final int MAX_THREADS = 4;

    private static final int BUFFER_BYTES = 256 << 10;

    private final int partBytes;
    private final MessageDigest part = Sha256.digest();
    private final MessageDigest whole = Sha256.digest();
    private int left;

    /** Starts the digest of a chunk with rows of {@code rowBytes} bytes. */
    public ChunkDigest(int rowBytes) {
        this.partBytes = partBytes(rowBytes);
        this.left = partBytes;
    }

    /** Returns the length in bytes of all parts of a chunk but the last. */
    public static int partBytes(int rowBytes) {
        int groupBytes = GROUP_ROWS * rowBytes;
        return MAX_PART_BYTES / groupBytes * groupBytes;
    }

    /** Adds the next rows: the bytes that remain in a buffer. They need not be whole rows. Leaves the buffer as it is. */
    public ChunkDigest update(ByteBuffer rows) {
        ByteBuffer rest = rows.slice();
        while (rest.hasRemaining()) {
            int count = Math.min(left, rest.remaining());
            part.update(rest.slice(rest.position(), count));
            rest.position(rest.position() + count);
            left -= count;
            if (left == 0) {
                endPart();
            }
        }
        return this;
    }

    /** Returns the digest of all rows that were added. Call it once. */
    public Bytes32 finish() {
        if (left < partBytes) {
            endPart();
        }
        return Bytes32.of(whole.digest());
    }

    private void endPart() {
        whole.update(part.digest());
        left = partBytes;
    }

    /** Gives out the rows of a chunk for {@link #of(int, long, RowSource)}. Called by several threads at once. */
    @FunctionalInterface
    public interface RowSource {
        /** Adds {@code count} bytes of the chunk's rows, from byte {@code from} on, to the digest of their part. */
        void addTo(MessageDigest part, long from, int count);
    }

    /**
     * Returns the digest of a chunk of {@code bytes} bytes, whose parts are read and hashed by several threads. When
     * this method returns or fails, none of them uses the rows any more.
     */
    public static Bytes32 of(int rowBytes, long bytes, RowSource rows) {
        return Sha256.of(ofParts(rowBytes, bytes, rows));
    }

    /** Returns the SHA-256s of a chunk's parts, one after another; their SHA-256 is the chunk's digest. */
    private static byte[] ofParts(int rowBytes, long bytes, RowSource rows) {
        int partBytes = partBytes(rowBytes);
        if (bytes <= partBytes) {
            return part(rows, 0, (int) bytes);
        }
        ByteArrayOutputStream digests = new ByteArrayOutputStream();
        try (ExecutorService threads = Executors.newFixedThreadPool(MAX_THREADS)) {
            List<CompletableFuture<byte[]>> parts = LongStream.rangeClosed(0, (bytes - 1) / partBytes)
                    .map(index -> index * partBytes)
                    .mapToObj(from -> CompletableFuture.supplyAsync(
                            () -> part(rows, from, (int) Math.min(partBytes, bytes - from)), threads))
                    .toList();
            parts.forEach(part -> digests.writeBytes(part.join()));
            return digests.toByteArray();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static byte[] part(RowSource rows, long from, int count) {
        MessageDigest part = Sha256.digest();
        rows.addTo(part, from, count);
        return part.digest();
    }

    /** Returns the digest of a file with a chunk's rows and nothing else. */
    public static Bytes32 of(Path file, int rowBytes) throws IOException {
        return Sha256.of(ofParts(file, rowBytes));
    }

    /** Returns the SHA-256s of the parts of a file with a chunk's rows, one after another. */
    public static byte[] ofParts(Path file, int rowBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return ofParts(rowBytes, channel.size(), (part, from, count) -> read(channel, part, from, count));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void read(FileChannel channel, MessageDigest part, long from, int count) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            int done = 0;
            while (done < count) {
                int some = channel.read(buffer.clear().limit(Math.min(BUFFER_BYTES, count - done)), from + done);
                if (some < 0) {
                    throw new IOException("the file was truncated while being read");
                }
                part.update(buffer.flip());
                done += some;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

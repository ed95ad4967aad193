package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkEntry;

/**
 * Fetches one chunk. What has arrived stays in a file of its own, with {@code .part} behind its name, from which a
 * later attempt goes on. The chunk gets its name once its digest is right and it is synced to disk. Used by one thread.
 */
final class ChunkFetch {
    private static final int BUFFER_BYTES = 256 << 10;

    private final SnapshotSource source;
    private final Retries retries;
    private final ChunkEntry chunk;
    private final int rowBytes;
    private final long bytes;
    private final Path file;
    private final Path part;
    private final LongConsumer arrived;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    /**
     * Creates the fetch of a chunk.
     *
     * @param folder where the snapshot's files go
     * @param arrived receives the number of bytes that have come over the network each time
     */
    ChunkFetch(
            SnapshotSource source, Retries retries, ChunkEntry chunk, int rowBytes, Path folder, LongConsumer arrived) {
        this.source = source;
        this.retries = retries;
        this.chunk = chunk;
        this.rowBytes = rowBytes;
        this.bytes = (long) chunk.rows() * rowBytes;
        this.file = folder.resolve(chunk.file());
        this.part = file.resolveSibling(file.getFileName() + ".part");
        this.arrived = arrived;
    }

    /** Returns how many bytes are still to come. */
    long missing() throws IOException {
        if (Files.exists(file)) {
            return 0;
        }
        return Files.exists(part) ? Math.max(0, bytes - Files.size(part)) : bytes;
    }

    /** Fetches what is missing. Fails with SNAPSHOT_INVALID if the source has another file. */
    void run() throws IOException {
        if (Files.exists(file)) {
            return;
        }
        Files.createDirectories(file.resolveSibling("."));
        try (FileChannel out =
                FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            // What an earlier process has left may be damaged, and so may what came over the network.
            if (!isRight(out.truncate(bytes)) && !isRight(out.truncate(0))) {
                out.truncate(0);
                throw FailureReason.SNAPSHOT_INVALID.because(source + chunk.file()
                        + " does not match the manifest: its checksum was wrong on both attempts. Fetch the rest"
                        + " from another source; progress is kept.");
            }
            out.force(true);
        }
        DurableFile.moveUnsynced(part, file);
    }

    private boolean isRight(FileChannel out) throws IOException {
        ChunkDigest digest = new ChunkDigest(rowBytes);
        long done = 0;
        while (done < out.size()) {
            int read = out.read(buffer.clear(), done);
            digest.update(buffer.flip());
            done += read;
        }
        retries.begin();
        while (done < bytes) {
            done = receive(out, digest, done);
        }
        return digest.finish().equals(chunk.sha256());
    }

    /** Receives until the source stops, and returns how much is there then. */
    private long receive(FileChannel out, ChunkDigest digest, long from) throws IOException {
        long done = from;
        try (InputStream in = source.open(chunk.file(), from)) {
            while (done < bytes) {
                int read = in.read(buffer.array(), 0, (int) Math.min(BUFFER_BYTES, bytes - done));
                if (read < 0) {
                    throw new IOException("the connection ended early");
                }
                write(buffer.clear().limit(read), out, done);
                digest.update(buffer.rewind());
                done += read;
                arrived.accept(read);
                retries.begin();
            }
        } catch (IOException e) {
            retries.pauseAfter(e, source + chunk.file());
        }
        return done;
    }

    /** Disk failures are not the source's fault, and are not retried. */
    private static void write(ByteBuffer rows, FileChannel out, long at) {
        try {
            long end = at + rows.remaining();
            while (rows.hasRemaining()) {
                out.write(rows, end - rows.remaining());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

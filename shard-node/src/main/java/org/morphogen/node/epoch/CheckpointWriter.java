package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.ParityEncoder;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.ChunkDigest;

/**
 * Writes a chunk's rows to a {@link CheckpointFile} while they arrive. An older file of the same name stays unchanged
 * until {@link #finish} has returned. Closing before that deletes the unfinished file. Not thread-safe.
 */
public final class CheckpointWriter implements AutoCloseable {
    /**
     * A chunk's rows are synced to disk each time this many bytes were written. If all were synced at the end, the
     * delta log, which is synced at the same time, would have to wait for a GiB.
     */
    private static final long SYNC_AFTER_BYTES = 32 << 20;

    private final Path temporary;
    private final Path file;
    private final UnfinishedFile part;
    private final CrashPointListener watch;
    private final ChunkDigest digest;
    private final ParityEncoder parity;
    private long syncedBytes;
    private boolean finished;

    private CheckpointWriter(
            Path temporary, Path file, UnfinishedFile part, int rowBytes, long bytes, CrashPointListener watch) {
        this.temporary = temporary;
        this.file = file;
        this.part = part;
        this.digest = new ChunkDigest(rowBytes);
        this.parity = new ParityEncoder(CheckpointFile.HEADER_BYTES, bytes);
        this.watch = watch;
    }

    /**
     * Starts to write a chunk's rows to {@code file}.
     *
     * @param opener opens the temporary file that receives the rows
     * @param rowBytes size of one row
     * @param bytes size of all rows
     */
    public static CheckpointWriter begin(
            UnfinishedFile.Opener opener, Path file, int rowBytes, long bytes, CrashPointListener watch)
            throws IOException {
        DurableFile.createFolders(Objects.requireNonNull(file.getParent()));
        Path temporary = GenerationFolder.unfinished(file);
        CheckpointWriter writer = new CheckpointWriter(temporary, file, opener.open(temporary), rowBytes, bytes, watch);
        try {
            writer.part.clear();
            writer.part.append(ByteBuffer.allocate(CheckpointFile.HEADER_BYTES));
            return writer;
        } catch (IOException | RuntimeException | Error e) {
            writer.close();
            throw e;
        }
    }

    /** Appends plain rows to the chunk's file. */
    public void append(ByteBuffer rows) throws IOException {
        digest.update(rows);
        parity.update(rows);
        part.append(rows);
        if (part.length() - syncedBytes >= SYNC_AFTER_BYTES) {
            part.sync();
            syncedBytes = part.length();
        }
        watch.reached(CrashPointListener.Step.CHECKPOINT_BEGUN);
    }

    /** Returns how many bytes follow the header so far: rows, and in the end their parity. */
    public long writtenBytes() {
        return part.length() - CheckpointFile.HEADER_BYTES;
    }

    /**
     * Completes the chunk's file, whose rows are at {@code epoch}. The file survives a crash once this method returns.
     */
    public void finish(Epoch epoch) throws IOException {
        finish(epoch, digest.finish());
    }

    /**
     * Completes the chunk's file if its rows have this digest; otherwise returns false, and an older file stays. In both
     * cases no more rows may be appended.
     */
    public boolean finishIf(Bytes32 expected, Epoch epoch) throws IOException {
        boolean matches = digest.finish().equals(expected);
        if (matches) {
            finish(epoch, expected);
        }
        return matches;
    }

    private void finish(Epoch epoch, Bytes32 ofRows) throws IOException {
        ByteBuffer header = CheckpointFile.header(epoch, ofRows);
        part.append(parity.finish(header));
        part.write(0, header);
        part.sync();
        watch.reached(CrashPointListener.Step.CHECKPOINT_SYNCED);
        DurableFile.move(temporary, file);
        finished = true;
        watch.reached(CrashPointListener.Step.CHECKPOINT_NAMED);
    }

    @Override
    public void close() throws IOException {
        part.close();
        if (!finished) {
            // Deletes the unfinished file at once, since the disk may be full.
            Files.deleteIfExists(temporary);
        }
    }
}

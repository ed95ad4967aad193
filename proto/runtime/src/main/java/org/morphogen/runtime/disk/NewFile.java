package org.morphogen.runtime.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A file that is being written. It is synced to disk bit by bit in the background, so that the disk works while the
 * processors do, and {@link #finish} need not wait long. Thread-safe.
 */
public final class NewFile implements Closeable {
    /** Number of bytes written between two syncs. */
    private static final long BYTES_PER_SYNC = 8L << 20;

    private final FileChannel channel;
    private long unsynced;
    private CompletableFuture<Void> sync = CompletableFuture.completedFuture(null);

    /** Creates the file, or replaces one that an earlier build has left unfinished. */
    public NewFile(Path file) throws IOException {
        this(file, 0);
    }

    /** Resumes a file of an earlier build after its first {@code keptBytes}, and drops the rest. */
    public NewFile(Path file, long keptBytes) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            channel.truncate(keptBytes).position(keptBytes);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns how long the file is. */
    public long bytes() throws IOException {
        return channel.size();
    }

    /** Appends the bytes that remain in a buffer. */
    public void append(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        syncInBackground(count);
    }

    /** Writes the bytes that remain in a buffer at a place of the file. */
    public void write(ByteBuffer bytes, long at) throws IOException {
        int count = bytes.remaining();
        long end = at + count;
        while (bytes.hasRemaining()) {
            channel.write(bytes, end - bytes.remaining());
        }
        syncInBackground(count);
    }

    private synchronized void syncInBackground(int written) {
        unsynced += written;
        if (unsynced >= BYTES_PER_SYNC && sync.isDone() && !sync.isCompletedExceptionally()) {
            unsynced = 0;
            sync = CompletableFuture.runAsync(this::sync, Thread::startVirtualThread);
        }
    }

    private void sync() {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Syncs the rest to disk. Call this after all is written; without it, the file may be incomplete. */
    public void finish() throws IOException {
        try {
            // The system tells of a failure only once, so one that the background has met must not be lost.
            running().join();
        } catch (CompletionException e) {
            throw new IOException("a file could not be synced to disk", e.getCause());
        }
        channel.force(true);
    }

    private synchronized CompletableFuture<Void> running() {
        return sync;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}

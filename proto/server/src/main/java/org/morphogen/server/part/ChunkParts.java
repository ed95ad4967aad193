package org.morphogen.server.part;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.ChunkDigest;

/**
 * The division of a chunk's rows into parts, each with a SHA-256 of its own; see {@link ChunkDigest}.
 *
 * @param rowBytes size of one row
 * @param bytes size of all rows, at least one row
 */
public record ChunkParts(int rowBytes, long bytes) {
    public int count() {
        return (int) ((bytes - 1) / ChunkDigest.partBytes(rowBytes)) + 1;
    }

    /** Returns the position of a part's first byte in the chunk. */
    public long offset(int part) {
        return (long) part * ChunkDigest.partBytes(rowBytes);
    }

    /** Returns the length of a part in bytes. */
    public int length(int part) {
        return (int) Math.min(ChunkDigest.partBytes(rowBytes), bytes - offset(part));
    }

    /** Fails with REQUEST_INVALID if there is no part of that number. */
    public void require(int part) {
        if (part < 0 || part >= count()) {
            throw FailureReason.REQUEST_INVALID.because("part: the chunk has " + count() + " parts.");
        }
    }

    /** Reads one part from a file with the chunk's rows; fails with EOFException if the file is too short. */
    public byte[] read(Path file, int part) throws IOException {
        ByteBuffer rows = ByteBuffer.allocate(length(part));
        try (FileChannel channel = FileChannel.open(file)) {
            while (rows.hasRemaining()) {
                if (channel.read(rows, offset(part) + rows.position()) < 0) {
                    throw new EOFException(file + " ends within part " + part);
                }
            }
        }
        return rows.array();
    }
}

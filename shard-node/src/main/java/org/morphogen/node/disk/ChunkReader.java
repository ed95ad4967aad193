package org.morphogen.node.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.layout.SlicedLayout;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.snapshot.ChunkDigest;

/** Reads chunk files into memory and checks their length and digest. */
public final class ChunkReader {
    private ChunkReader() {}

    /**
     * Reads the chunk in {@code file} into newly allocated memory, which the caller releases. Fails with
     * SNAPSHOT_INVALID if the length or the checksum is wrong, with CAPACITY_LACKING if there is too little memory, or
     * with STORAGE_FAILED; then no memory stays reserved.
     *
     * @param digest digest of the rows, see {@link ChunkDigest}
     */
    public static ChunkMemory read(Path file, int rowBytes, int rows, Bytes32 digest, RowMemory memory) {
        return read(file, 0, rowBytes, rows, digest, memory);
    }

    /** Reads a chunk from a file that has a header of {@code headBytes} bytes before the rows, and may have parity after them. */
    public static ChunkMemory read(Path file, int headBytes, int rowBytes, int rows, Bytes32 digest, RowMemory memory) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long expected = headBytes + (long) rows * rowBytes;
            if (channel.size() < expected || (headBytes == 0 && channel.size() > expected)) {
                throw corrupted(file, "has " + channel.size() + " bytes, not " + expected);
            }
            channel.position(headBytes);
            ChunkMemory chunk = ChunkMemory.allocate(rowBytes, rows, memory);
            boolean succeeded = false;
            try {
                Bytes32 found = fill(channel, chunk.rows());
                if (!found.equals(digest)) {
                    throw corrupted(file, "does not have the expected checksum");
                }
                chunk.rows().written();
                succeeded = true;
                return chunk;
            } finally {
                if (!succeeded) {
                    chunk.release();
                }
            }
        } catch (IOException e) {
            throw StorageFailures.failed("read", file, e);
        }
    }

    private static Bytes32 fill(FileChannel channel, ChunkRows chunk) throws IOException {
        ChunkDigest digest = new ChunkDigest(chunk.rowBytes());
        int pieceRows = Math.min(chunk.rows(), SlicedLayout.TILE_ROWS);
        ByteBuffer plain = ByteBuffer.allocateDirect(pieceRows * chunk.rowBytes());
        for (int row = 0; row < chunk.rows(); row += pieceRows) {
            plain.clear().limit(Math.min(pieceRows, chunk.rows() - row) * chunk.rowBytes());
            while (plain.hasRemaining()) {
                if (channel.read(plain) < 0) {
                    throw new EOFException("the file was truncated while being read");
                }
            }
            digest.update(plain.flip());
            chunk.write(plain, row);
        }
        return digest.finish();
    }

    private static MorphogenException corrupted(Path file, String what) {
        return FailureReason.SNAPSHOT_INVALID.because(file + " " + what + ".");
    }
}

package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.ChunkReader;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkDigest;

/**
 * A file with a chunk's rows at a later epoch than the snapshot's: a header of {@value #HEADER_BYTES} bytes, then the
 * rows as in a snapshot's chunk file, then their parity, which a stored file may lack. The header, integers big endian:
 *
 * <pre>
 * 0 "morphck2" | 8 epoch | 16 digest | 48 block number | 56 block hash | 88 state root | 120 digest of the rows
 * | 152 digest of the overflow | 184 zeros | 252 CRC-32C of all before
 * </pre>
 */
public final class CheckpointFile {
    static final int HEADER_BYTES = 256;

    private static final int CHECKSUM_AT = HEADER_BYTES - Integer.BYTES;
    private static final long MAGIC = 0x6d_6f_72_70_68_63_6b_32L; // "morphck2"

    private CheckpointFile() {}

    /** A chunk's rows as read from a file, and their epoch. The caller owns the memory. */
    public record Loaded(Epoch epoch, ChunkMemory memory) {}

    /**
     * Writes a chunk's rows at an epoch to a file, while the chunk may be scanned and changed. Once this method
     * returns, the new file survives a crash; until then, an older file of the chunk does. Fails with IOException.
     *
     * @param rows the chunk's rows, which the caller keeps in memory
     */
    static void write(Path file, ChunkAtEpoch chunk, ChunkRows rows, EpochSettings settings) throws IOException {
        try (CheckpointWriter writer = CheckpointWriter.begin(
                UnfinishedDiskFile::open, file, rows.rowBytes(), rows.bytes(), settings.watch())) {
            chunk.forEachPiece(rows, (piece, bytes) -> {
                writer.append(ByteBuffer.wrap(piece, 0, bytes));
                settings.written().checkpoints().add(bytes);
            });
            writer.finish(chunk.epoch().epoch());
            settings.written().checkpoints().add(writer.writtenBytes() - rows.bytes());
        }
    }

    /** Returns the digest of a chunk's rows at an epoch, see {@link ChunkDigest}. */
    static Bytes32 digest(ChunkAtEpoch chunk, ChunkRows rows) {
        int rowBytes = rows.rowBytes();
        return ChunkDigest.of(rowBytes, rows.bytes(), (part, from, count) -> {
            int firstRow = (int) (from / rowBytes);
            chunk.forEachPiece(
                    rows, firstRow, firstRow + count / rowBytes, (piece, bytes) -> part.update(piece, 0, bytes));
        });
    }

    /**
     * Reads a chunk from a file into newly allocated memory, which the caller releases. Fails with SNAPSHOT_INVALID if
     * the file is damaged, with CAPACITY_LACKING if there is too little memory, or with STORAGE_FAILED.
     */
    public static Loaded read(Path file, int rowBytes, int rows, RowMemory memory) {
        ByteBuffer header = header(file);
        Epoch epoch = epoch(file, header);
        Bytes32 digest = hash(header, 120);
        return new Loaded(epoch, ChunkReader.read(file, HEADER_BYTES, rowBytes, rows, digest, memory));
    }

    /**
     * Returns the epoch of the rows in a chunk's file. Fails with SNAPSHOT_INVALID if the file is damaged, or with
     * STORAGE_FAILED.
     */
    public static Epoch epochOf(Path file) {
        return epoch(file, header(file));
    }

    /** Returns the digest of the rows that a header states; empty if the header is damaged. */
    static Optional<Bytes32> digestIn(ByteBuffer header) {
        return Optional.of(hash(header, 120)).filter(_ -> isIntact(header));
    }

    private static boolean isIntact(ByteBuffer header) {
        return header.getLong(0) == MAGIC && header.getInt(CHECKSUM_AT) == checksum(header);
    }

    /** Builds the header of a chunk's file; the returned buffer is positioned at its start. */
    static ByteBuffer header(Epoch epoch, Bytes32 digest) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putLong(MAGIC)
                .putLong(epoch.number())
                .put(epoch.digest().bytes())
                .putLong(epoch.block().number())
                .put(epoch.block().hash().bytes())
                .put(epoch.block().stateRoot().bytes())
                .put(digest.bytes())
                .put(epoch.overflow().bytes());
        return header.putInt(CHECKSUM_AT, checksum(header)).clear();
    }

    private static ByteBuffer header(Path file) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining() && channel.read(header) >= 0) {
                // The loop has no body: it reads until the header is full or the file ends.
            }
        } catch (IOException e) {
            throw StorageFailures.failed("read", file, e);
        }
        if (header.hasRemaining() || !isIntact(header)) {
            throw FailureReason.SNAPSHOT_INVALID.because(file + " is damaged.");
        }
        return header;
    }

    private static Bytes32 hash(ByteBuffer header, int at) {
        byte[] bytes = new byte[Bytes32.LENGTH];
        header.get(at, bytes);
        return Bytes32.of(bytes);
    }

    private static Epoch epoch(Path file, ByteBuffer header) {
        try {
            return new Epoch(
                    header.getLong(8),
                    hash(header, 16),
                    new BlockInfo(header.getLong(48), hash(header, 56), hash(header, 88)),
                    hash(header, 152));
        } catch (IllegalArgumentException e) {
            throw FailureReason.SNAPSHOT_INVALID.because(file + " is damaged: " + e.getMessage() + ".");
        }
    }

    private static int checksum(ByteBuffer header) {
        CRC32C checksum = new CRC32C();
        checksum.update(header.slice(0, CHECKSUM_AT));
        return (int) checksum.getValue();
    }
}

package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.ParityEncoder;
import org.morphogen.snapshot.ChunkDigest;

/**
 * Reads a generation's files slowly, and compares them with their checksums. A file that cannot be read is damaged; one
 * that is gone is not, since files are deleted meanwhile.
 *
 * @param bytesPerSecond how much may be read in a second
 */
record FileCheck(long bytesPerSecond) {
    private static final int PIECE_BYTES = 256 << 10;
    private static final double NANOS_PER_SECOND = 1e9;

    private interface Check {
        boolean passes(FileChannel file) throws IOException, InterruptedException;
    }

    /** Whether a file has a snapshot's rows and nothing else. */
    boolean hasRows(Path path, int rowBytes, Bytes32 digest) throws InterruptedException {
        return passes(path, file -> {
            ChunkDigest found = new ChunkDigest(rowBytes);
            readPieces(file, 0, file.size(), found::update);
            return found.finish().equals(digest);
        });
    }

    /** Whether a checkpoint with this many bytes of rows is intact, and so is its parity if it has any. */
    boolean isCheckpoint(Path path, int rowBytes, long bytes) throws InterruptedException {
        return passes(path, file -> {
            ByteBuffer header = read(file, 0, CheckpointFile.HEADER_BYTES);
            long end = header.capacity() + bytes;
            ChunkDigest found = new ChunkDigest(rowBytes);
            ParityEncoder parity = new ParityEncoder(header.capacity(), bytes);
            readPieces(file, header.capacity(), end, piece -> {
                found.update(piece);
                parity.update(piece);
            });
            ByteBuffer trailer = parity.finish(header);
            return CheckpointFile.digestIn(header).equals(Optional.of(found.finish()))
                    && (file.size() == end
                            || (file.size() == end + trailer.capacity()
                                    && trailer.equals(read(file, end, trailer.capacity()))));
        });
    }

    /** Whether a file of the delta log is intact as far as it has been written. */
    boolean isLog(IndexedLogFile log) throws InterruptedException {
        long bytes = log.end() - log.start();
        return passes(log.path(), file -> {
            for (long at = DeltaLogFile.firstRecord(); at < bytes; ) {
                Optional<DeltaLogFile.Found> record = DeltaLogFile.read(log.path(), at);
                if (record.isEmpty()) {
                    return false;
                }
                pace(record.get().next() - at);
                at = record.get().next();
            }
            return read(file, 0, Long.BYTES).getLong() == DeltaLogFile.MAGIC;
        });
    }

    private static boolean passes(Path path, Check check) throws InterruptedException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            return check.passes(file);
        } catch (NoSuchFileException e) {
            return true;
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException("the node is stopping while reading " + path);
        } catch (IOException e) {
            return false;
        }
    }

    private void readPieces(FileChannel file, long from, long to, Consumer<ByteBuffer> pieces)
            throws IOException, InterruptedException {
        for (long at = from; at < to; at += PIECE_BYTES) {
            pieces.accept(read(file, at, (int) Math.min(PIECE_BYTES, to - at)));
        }
    }

    private ByteBuffer read(FileChannel file, long at, int bytes) throws IOException, InterruptedException {
        ByteBuffer piece = ByteBuffer.allocate(bytes);
        DeltaLogFile.readFully(file, piece, at);
        pace(bytes);
        return piece.flip();
    }

    private void pace(long bytes) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep((long) (bytes * NANOS_PER_SECOND / bytesPerSecond));
    }
}

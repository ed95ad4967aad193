package org.morphogen.coordinator.cluster.transfer;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Iterator;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.FilePiece;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot file from an offset to its end, as messages. There is at least one, since it states the file's length. */
public final class FilePieces implements Iterator<FilePiece>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FilePieces.class);

    private final FileChannel file;
    private final int pieceBytes;
    private long offset;
    /** Negative until the first piece is read. */
    private long totalBytes = -1;

    /**
     * Takes over an open file.
     *
     * @param offset 0 to the file's length
     * @param pieceBytes size of each piece but the last
     */
    FilePieces(FileChannel file, long offset, int pieceBytes) {
        this.file = file;
        this.offset = offset;
        this.pieceBytes = pieceBytes;
    }

    @Override
    public boolean hasNext() {
        return totalBytes < 0 || offset < totalBytes;
    }

    @Override
    public FilePiece next() {
        try {
            if (totalBytes < 0) {
                totalBytes = file.size();
            }
            FilePiece piece = read();
            offset += piece.getData().size();
            return piece;
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("The snapshot file cannot be read.")
                    .causedBy(e);
        }
    }

    private FilePiece read() throws IOException {
        ByteBuffer data = ByteBuffer.allocate((int) Math.min(pieceBytes, totalBytes - offset));
        while (data.hasRemaining()) {
            if (file.read(data, offset + data.position()) < 0) {
                throw FailureReason.SNAPSHOT_INVALID.because("The snapshot file became shorter while it was sent.");
            }
        }
        return FilePiece.newBuilder()
                .setOffset(offset)
                .setData(UnsafeByteOperations.unsafeWrap(data.flip()))
                .setTotalBytes(totalBytes)
                .build();
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.debug("A snapshot file could not be closed", e);
        }
    }
}

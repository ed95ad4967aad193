package org.morphogen.client.internal.view;

import java.io.ByteArrayOutputStream;
import org.morphogen.protocol.v1.FilePiece;

/**
 * A public file that is being fetched from a party's coordinators. Memory grows with the bytes received, not with the
 * length that a coordinator claims. Not thread-safe.
 */
final class PartialFile {
    private final Coordinators from;
    private final String file;
    private final long maxBytes;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private long totalBytes = -1;

    /** Prepares to receive a file of at most {@code maxBytes} bytes. */
    PartialFile(Coordinators from, String file, long maxBytes) {
        this.from = from;
        this.file = file;
        this.maxBytes = maxBytes;
    }

    /** Returns the offset of the next byte of the file to fetch. */
    long offset() {
        return received.size();
    }

    boolean isWhole() {
        return offset() == totalBytes;
    }

    byte[] bytes() {
        return received.toByteArray();
    }

    /**
     * Appends the next piece of the file; fails with PARTY_MISBEHAVES if it does not continue the previous piece or
     * makes the file too long.
     */
    void accept(FilePiece piece) {
        if (totalBytes < 0) {
            totalBytes = piece.getTotalBytes();
        }
        if (totalBytes != piece.getTotalBytes() || totalBytes < 0 || totalBytes > maxBytes) {
            throw from.misbehaves(file + " has a reported length of " + Long.toUnsignedString(piece.getTotalBytes())
                    + " bytes, which is too long or contradicts an earlier piece");
        }
        if (piece.getOffset() != offset() || piece.getData().size() > totalBytes - offset()) {
            throw from.misbehaves("a piece of " + file + " does not follow the previous one");
        }
        byte[] data = piece.getData().toByteArray();
        received.write(data, 0, data.length);
    }
}

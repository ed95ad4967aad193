package org.morphogen.node.pull;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.transport.Limits;

/**
 * A file of a snapshot that is to be downloaded, and the lengths that it may have.
 *
 * @param name name of the file in the snapshot's manifest
 * @param minBytes shortest length that a coordinator may state
 * @param maxBytes longest length that a coordinator may state
 */
record RequestedFile(String name, long minBytes, long maxBytes) {
    /**
     * Checks a downloaded piece: fails with PARTY_MISBEHAVES unless it continues the file at {@code offset} without gap
     * or overlap, stays within the file's length that it states, and that length is possible.
     */
    void check(String source, long offset, FilePiece piece) {
        long total = piece.getTotalBytes();
        int bytes = piece.getData().size();
        if (total < minBytes || total > maxBytes) {
            throw misbehaves(
                    source,
                    "reported a length of " + Long.toUnsignedString(total) + " bytes, not " + minBytes + " to "
                            + maxBytes);
        }
        if (piece.getOffset() != offset) {
            throw misbehaves(
                    source, "sent the piece at " + Long.toUnsignedString(piece.getOffset()) + ", not at " + offset);
        }
        if (bytes > Limits.MAX_PIECE_BYTES || bytes > total - offset) {
            throw misbehaves(source, "sent " + bytes + " bytes at " + offset + " of " + total);
        }
        if (bytes == 0 && offset != total) {
            throw misbehaves(source, "sent an empty piece at " + offset + " of " + total);
        }
    }

    /** Creates the exception PARTY_MISBEHAVES, which names the coordinator and this file. */
    MorphogenException misbehaves(String source, String what) {
        return FailureReason.PARTY_MISBEHAVES.because("Snapshot source " + source + " " + what + ": " + name + ".");
    }
}

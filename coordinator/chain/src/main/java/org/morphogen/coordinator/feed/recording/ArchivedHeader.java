package org.morphogen.coordinator.feed.recording;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The first bytes of a {@link CompressedBlock}: a gzip header with a field of our own (RFC 1952, FEXTRA), which
 * identifies the block without unpacking it. A sequence of packed blocks can thus be searched, and every gzip program
 * still unpacks them.
 *
 * @param bytes length of the whole packed block, this header included
 */
public record ArchivedHeader(int bytes, BlockInfo block, Bytes32 parentHash) {
    private static final int FIELD_BYTES = Integer.BYTES + Long.BYTES + 3 * Bytes32.LENGTH;
    private static final int FIELD_HEAD = 4;
    /** Deflate, with an extra field, without a time, from an unknown system; then the field's name and length. */
    private static final byte[] START = {
        0x1f, (byte) 0x8b, 8, 4, 0, 0, 0, 0, 0, (byte) 0xff, FIELD_HEAD + FIELD_BYTES, 0, 'M', 'B', FIELD_BYTES, 0
    };

    /** Length of this header in bytes. */
    public static final int LENGTH = START.length + FIELD_BYTES;

    /** Reads the header from the first {@link #LENGTH} of these bytes; empty if they are not a header. */
    public static Optional<ArchivedHeader> read(byte[] from) {
        if (from.length < LENGTH || !Arrays.equals(from, 0, START.length, START, 0, START.length)) {
            return Optional.empty();
        }
        ByteBuffer field = ByteBuffer.wrap(from, START.length, FIELD_BYTES);
        int bytes = field.getInt();
        long number = field.getLong();
        if (bytes <= LENGTH || number < 0) {
            return Optional.empty();
        }
        int hashes = field.position();
        BlockInfo block =
                new BlockInfo(number, Bytes32.read(from, hashes), Bytes32.read(from, hashes + 2 * Bytes32.LENGTH));
        return Optional.of(new ArchivedHeader(bytes, block, Bytes32.read(from, hashes + Bytes32.LENGTH)));
    }

    void write(byte[] into) {
        ByteBuffer.wrap(into)
                .put(START)
                .putInt(bytes)
                .putLong(block.number())
                .put(block.hash().bytes())
                .put(parentHash.bytes())
                .put(block.stateRoot().bytes());
    }
}

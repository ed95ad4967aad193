package org.morphogen.server.part;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Packs the rows of a part with Zstandard. Balances and code pack well; hashes, tags and seals do not, and are sent as
 * they are.
 */
public final class PartCompression {
    /** The fastest level. Higher ones gain next to nothing here. */
    private static final int LEVEL = 1;

    private PartCompression() {}

    /** Returns the packed rows; empty if that saves less than a tenth. */
    static Optional<byte[]> pack(byte[] rows) {
        byte[] room = new byte[(int) (rows.length * 9L / 10)];
        try {
            long length = Zstd.compressByteArray(room, 0, room.length, rows, 0, rows.length, LEVEL);
            return Optional.of(Arrays.copyOf(room, (int) length));
        } catch (ZstdException e) {
            // They do not fit.
            return Optional.empty();
        }
    }

    /**
     * Returns the rows that were packed; empty if they do not have that length, or the data are damaged. Never takes
     * more memory than the rows.
     */
    public static Optional<byte[]> unpack(byte[] packed, int bytes) {
        byte[] rows = new byte[bytes];
        try {
            long length = Zstd.decompressByteArray(rows, 0, bytes, packed, 0, packed.length);
            return length == bytes ? Optional.of(rows) : Optional.empty();
        } catch (ZstdException e) {
            return Optional.empty();
        }
    }
}

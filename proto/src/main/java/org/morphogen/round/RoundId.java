package org.morphogen.round;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;

/** Names one round for good: 16 random bytes, the same at both parties. Public. */
public record RoundId(long first, long second) {
    /** Bytes of an id. */
    public static final int BYTES = 16;

    private static final Pattern HEX = Pattern.compile("[0-9a-f]{32}");

    /** Reads an id; fails with REQUEST_INVALID unless there are {@value #BYTES} bytes. */
    public static RoundId of(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw FailureReason.REQUEST_INVALID.because("round: must be " + BYTES + " bytes.");
        }
        ByteBuffer words = ByteBuffer.wrap(bytes);
        return new RoundId(words.getLong(), words.getLong());
    }

    /** Reads the text that {@link #toString} returns. */
    public static RoundId parse(String hex) {
        if (!HEX.matcher(hex).matches()) {
            throw FailureReason.REQUEST_INVALID.because("round: must be 32 lower-case hex digits.");
        }
        return of(HexFormat.of().parseHex(hex));
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES).putLong(first).putLong(second).array();
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes());
    }
}

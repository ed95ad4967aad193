package org.morphogen.hash;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * A value of 32 bytes: a hash, or the word in a storage slot. In JSON it is the text of {@link #hex}, unless a field
 * chooses another. Immutable.
 */
public final class Bytes32 {
    /** Number of bytes. */
    public static final int LENGTH = 32;
    /** The value whose bytes are all zero. */
    public static final Bytes32 ZERO = new Bytes32(new byte[LENGTH]);

    private static final int BRIEF_DIGITS = 12;
    private static final String PREFIX = "0x";
    private static final Pattern PLAIN_HEX = Pattern.compile("[0-9a-f]{64}");

    private final byte[] bytes;

    private Bytes32(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns a value with a copy of these 32 bytes.
     *
     * @throws IllegalArgumentException for any other number of bytes
     */
    public static Bytes32 of(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("must be 32 bytes, not " + bytes.length);
        }
        return new Bytes32(bytes.clone());
    }

    /** Returns a value with a copy of the 32 bytes that start at {@code offset}. */
    public static Bytes32 read(byte[] from, int offset) {
        return new Bytes32(Arrays.copyOfRange(from, offset, offset + LENGTH));
    }

    /**
     * Parses a value of 64 hex digits, with or without 0x.
     *
     * @throws MorphogenException REQUEST_INVALID for any other text
     */
    public static Bytes32 parse(String hex) {
        int digits = hex.startsWith(PREFIX) ? PREFIX.length() : 0;
        if (hex.length() - digits == 2 * LENGTH) {
            try {
                return new Bytes32(HexFormat.of().parseHex(hex, digits, hex.length()));
            } catch (IllegalArgumentException e) {
                // The failure below says it without the text, which may be secret.
            }
        }
        throw FailureReason.REQUEST_INVALID.because("hash: must be 64 hex digits");
    }

    /** Parses the text that {@link #hex} returns; fails with IllegalArgumentException for any other. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Bytes32 ofJson(String hex) {
        if (!PLAIN_HEX.matcher(hex).matches()) {
            throw new IllegalArgumentException("must be 64 lower-case hex digits");
        }
        return parse(hex);
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Copies the value's 32 bytes into an array. */
    public void write(byte[] into, int offset) {
        System.arraycopy(bytes, 0, into, offset, LENGTH);
    }

    /** Returns the value as 64 lower-case hex digits, without 0x. */
    @JsonValue
    public String hex() {
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the first {@value #BRIEF_DIGITS} hex digits, for logs and messages. */
    public String brief() {
        return hex().substring(0, BRIEF_DIGITS);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes32 that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the value as 0x and 64 lower-case hex digits. */
    @Override
    public String toString() {
        return "0x" + hex();
    }
}

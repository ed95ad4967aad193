package org.morphogen.node.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The selection bits of several keys for the same range of rows. The bits of key k begin at byte
 * {@code k * strideBytes}; from there, the bit of row r is bit (r & 7) of byte (r >> 3). As secret as the keys. Grows
 * as needed and is reused. Not thread-safe.
 *
 * <p>A class, not a record, so that no toString can reveal the bits.
 */
public final class SelectionBits {
    private static final int MIN_STRIDE_BYTES = 16;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private int keys;
    private int strideBytes;
    private byte[] bits = new byte[0];

    /**
     * Creates room for the selection bits of {@code keys} keys, with {@code strideBytes} bytes for each, a multiple of
     * 16.
     */
    public SelectionBits(int keys, int strideBytes) {
        reshape(keys, strideBytes);
    }

    /**
     * Prepares for the selection bits of other keys and rows; the content becomes undefined. Allocates memory only if
     * there is too little.
     */
    public void reshape(int newKeys, int newStrideBytes) {
        if (newStrideBytes < MIN_STRIDE_BYTES || newStrideBytes % MIN_STRIDE_BYTES != 0) {
            throw new IllegalArgumentException("strideBytes: " + newStrideBytes + " is not a multiple of 16");
        }
        int bytes = Math.multiplyExact(newKeys, newStrideBytes);
        if (bits.length < bytes) {
            bits = new byte[bytes];
        }
        keys = newKeys;
        strideBytes = newStrideBytes;
    }

    public int keys() {
        return keys;
    }

    /** Returns how many bytes lie between the beginnings of two keys' selection bits. */
    public int strideBytes() {
        return strideBytes;
    }

    /** Returns where the selection bits of key number {@code key} begin in {@link #bits}. */
    public int offset(int key) {
        return key * strideBytes;
    }

    /**
     * Returns the selection bits of all keys, for the caller to fill in or read; the array may be longer than needed.
     */
    public byte[] bits() {
        return bits;
    }

    /** XORs the bits of a key of {@code other}, which has the same stride, into those of one of these keys. */
    void xor(int key, SelectionBits other, int otherKey) {
        int to = offset(key);
        int from = offset(otherKey);
        for (int i = 0; i < strideBytes; i += Long.BYTES) {
            WORDS.set(bits, to + i, (long) WORDS.get(bits, to + i) ^ (long) WORDS.get(other.bits, from + i));
        }
    }
}

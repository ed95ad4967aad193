package org.morphogen.trie;

import java.util.Arrays;
import org.morphogen.hash.Bytes32;

/**
 * Consecutive nibbles (half bytes) of a key, the high one of a byte first: the key's beginning, called a prefix, or some
 * that follow. Immutable. It has no text form, since a client's prefixes tell what the client asks for.
 */
public final class Nibbles {
    /** No nibbles: the prefix of the whole trie. */
    public static final Nibbles NONE = new Nibbles(new byte[0], 0);

    /** Number of nibbles in a whole key. */
    static final int IN_KEY = 2 * Bytes32.LENGTH;

    /** The nibbles, two a byte; a last half byte is zero. */
    private final byte[] bytes;

    private final int length;

    private Nibbles(byte[] bytes, int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /** Returns the first {@code length} nibbles of these bytes. */
    static Nibbles first(byte[] key, int length) {
        byte[] bytes = Arrays.copyOf(key, (length + 1) / 2);
        if (length % 2 == 1) {
            bytes[length / 2] &= (byte) 0xf0;
        }
        return new Nibbles(bytes, length);
    }

    /** Returns the first {@code length} nibbles of a key. */
    public static Nibbles prefix(Bytes32 key, int length) {
        return first(key.bytes(), length);
    }

    public int length() {
        return length;
    }

    /** Returns a nibble, 0 to 15. */
    int get(int index) {
        return at(bytes, 0, index);
    }

    /** Returns these nibbles from {@code from} up to {@code to}. */
    Nibbles part(int from, int to) {
        if (from == 0) {
            return first(bytes, to);
        }
        byte[] part = new byte[(to - from + 1) / 2];
        for (int i = from; i < to; i++) {
            set(part, i - from, get(i));
        }
        return new Nibbles(part, to - from);
    }

    /** Returns these nibbles followed by others. */
    Nibbles plus(Nibbles others) {
        byte[] all = Arrays.copyOf(bytes, (length + others.length + 1) / 2);
        for (int i = 0; i < others.length; i++) {
            set(all, length + i, others.get(i));
        }
        return new Nibbles(all, length + others.length);
    }

    /** Returns these nibbles followed by one more. */
    Nibbles plus(int nibble) {
        byte[] all = Arrays.copyOf(bytes, length / 2 + 1);
        set(all, length, nibble);
        return new Nibbles(all, length + 1);
    }

    /** Returns the lowest key that begins with these nibbles. */
    byte[] lowestKey() {
        return Arrays.copyOf(bytes, Bytes32.LENGTH);
    }

    /** Returns whether the key begins with these nibbles. */
    boolean begin(byte[] key) {
        return shared(bytes, 0, key, 0, length) == length;
    }

    /** Copies the nibbles, two a byte, a last half byte filled with zero; returns where they end. */
    int write(byte[] into, int at) {
        System.arraycopy(bytes, 0, into, at, bytes.length);
        return at + bytes.length;
    }

    /** Returns nibble {@code index} of the bytes from {@code offset} on. */
    static int at(byte[] bytes, int offset, int index) {
        int both = bytes[offset + index / 2];
        return (index % 2 == 0 ? both >> 4 : both) & 0xf;
    }

    /** Returns how many of the first {@code length} nibbles two keys share, each given by an array and an offset. */
    static int shared(byte[] one, int oneAt, byte[] other, int otherAt, int length) {
        int bytes = (length + 1) / 2;
        int same = Arrays.mismatch(one, oneAt, oneAt + bytes, other, otherAt, otherAt + bytes);
        if (same < 0) {
            return length;
        }
        boolean half = at(one, oneAt, 2 * same) == at(other, otherAt, 2 * same);
        return Math.min(length, 2 * same + (half ? 1 : 0));
    }

    private static void set(byte[] bytes, int index, int nibble) {
        bytes[index / 2] |= (byte) (index % 2 == 0 ? nibble << 4 : nibble);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Nibbles that && length == that.length && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(bytes) + length;
    }

    /** Returns a text without the nibbles. */
    @Override
    public String toString() {
        return "nibbles";
    }
}

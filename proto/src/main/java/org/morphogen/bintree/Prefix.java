package org.morphogen.bintree;

import com.google.common.primitives.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The first nibbles of a key, or all of them. Immutable, and secret at a client. */
public final class Prefix implements Comparable<Prefix> {
    public static final Prefix EMPTY = new Prefix(new byte[0], 0);

    /** The last byte is padded with zeros. */
    private final byte[] bytes;

    private final int nibbles;

    private Prefix(byte[] bytes, int nibbles) {
        this.bytes = bytes;
        this.nibbles = nibbles;
    }

    public static Prefix of(byte[] key) {
        return new Prefix(key.clone(), 2 * key.length);
    }

    /** Reads what {@link #encoded} has written. */
    public static Prefix read(ByteBuffer from) {
        int nibbles = Byte.toUnsignedInt(from.get());
        byte[] bytes = new byte[(nibbles + 1) / 2];
        from.get(bytes);
        return new Prefix(bytes, nibbles).first(nibbles);
    }

    /** Returns the number of nibbles as one byte, and then the nibbles. */
    public byte[] encoded() {
        return Bytes.concat(new byte[] {(byte) nibbles}, bytes);
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public int nibbles() {
        return nibbles;
    }

    int nibble(int index) {
        return bytes[index / 2] >> (index % 2 == 0 ? 4 : 0) & 0xf;
    }

    int bit(int index) {
        return bytes[index / Byte.SIZE] >> (7 - index % Byte.SIZE) & 1;
    }

    public Prefix first(int count) {
        byte[] start = Arrays.copyOf(bytes, (count + 1) / 2);
        if (count % 2 == 1) {
            start[count / 2] &= (byte) 0xf0;
        }
        return new Prefix(start, count);
    }

    Prefix child(int nibble) {
        byte[] longer = Arrays.copyOf(bytes, nibbles / 2 + 1);
        longer[nibbles / 2] |= (byte) (nibbles % 2 == 0 ? nibble << 4 : nibble);
        return new Prefix(longer, nibbles + 1);
    }

    int sharedBits(Prefix other) {
        int all = 4 * Math.min(nibbles, other.nibbles);
        int at = Arrays.mismatch(bytes, other.bytes);
        if (at < 0 || Byte.SIZE * at >= all) {
            return all;
        }
        int difference = (bytes[at] ^ other.bytes[at]) << (Integer.SIZE - Byte.SIZE);
        return Math.min(all, Byte.SIZE * at + Integer.numberOfLeadingZeros(difference));
    }

    public boolean startsWith(Prefix start) {
        return sharedBits(start) == 4 * start.nibbles;
    }

    /** A prefix comes right before the keys that begin with it. */
    @Override
    public int compareTo(Prefix other) {
        int order = Arrays.compareUnsigned(bytes, other.bytes);
        return order != 0 ? order : Integer.compare(nibbles, other.nibbles);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Prefix that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(bytes) + nibbles;
    }

    @Override
    public String toString() {
        return "Prefix[hidden]";
    }
}

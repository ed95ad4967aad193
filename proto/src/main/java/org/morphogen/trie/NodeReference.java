package org.morphogen.trie;

import java.util.Arrays;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * What a node's parent holds of it: its hash, or, if it takes under 32 bytes, the node itself. Immutable.
 */
public final class NodeReference {
    /** The reference of a child that does not exist. */
    public static final NodeReference NONE = new NodeReference(new byte[0]);

    private final byte[] bytes;

    private NodeReference(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the reference with a copy of the bytes from {@code from} up to {@code to}: 32 are a hash, 1 to 31 a node. */
    static NodeReference read(byte[] bytes, int from, int to) {
        if (to <= from || to - from > Bytes32.LENGTH) {
            throw new IllegalArgumentException("node reference: must be 1 to 32 bytes, are " + (to - from));
        }
        return new NodeReference(Arrays.copyOfRange(bytes, from, to));
    }

    /** Returns the reference of the node with this hash. */
    public static NodeReference hash(Bytes32 hash) {
        return new NodeReference(hash.bytes());
    }

    public boolean isNone() {
        return bytes.length == 0;
    }

    /** Returns whether this is the node itself, since it takes under 32 bytes. */
    public boolean isNode() {
        return bytes.length > 0 && bytes.length < Bytes32.LENGTH;
    }

    /** Returns the node's hash, also of a node that takes under 32 bytes: a trie's root is known by its hash alone. */
    Bytes32 hash() {
        return isNode() ? Keccak256.of(bytes) : Bytes32.of(bytes);
    }

    /** Returns a copy of the bytes: a hash, or the node itself. */
    byte[] bytes() {
        return bytes.clone();
    }

    /** Copies the bytes and returns where they end. */
    int write(byte[] into, int at) {
        System.arraycopy(bytes, 0, into, at, bytes.length);
        return at + bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeReference that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}

package org.morphogen.trie;

import java.util.Arrays;
import org.morphogen.hash.Bytes32;

/**
 * Names a piece of a trie. A branch and a group of equal prefixes have equal bytes as their keys, since they stand in
 * different tables.
 *
 * @param trie the trie that the piece belongs to
 * @param shape whether the piece is a branch or a group
 * @param prefix the nibbles that all keys of the piece's leaves begin with
 */
public record PieceKey(TrieId trie, Shape shape, Nibbles prefix) implements StoredKey {
    /** The two shapes of pieces. */
    public enum Shape {
        /** A node with up to 16 children, in {@link Branch}'s format. */
        BRANCH,
        /** All leaves under a prefix, where they are few. */
        GROUP
    }

    public static PieceKey branch(TrieId trie, Nibbles prefix) {
        return new PieceKey(trie, Shape.BRANCH, prefix);
    }

    public static PieceKey group(TrieId trie, Nibbles prefix) {
        return new PieceKey(trie, Shape.GROUP, prefix);
    }

    /**
     * Returns the key of a piece from the bytes that {@link #bytes} gives. Prefixes are short, so more than 32 bytes
     * begin with a contract.
     */
    public static PieceKey read(Shape shape, byte[] key) {
        boolean isStorage = key.length > Bytes32.LENGTH;
        int lengthAt = isStorage ? Bytes32.LENGTH : 0;
        TrieId trie = isStorage ? TrieId.storageOf(Bytes32.read(key, 0)) : TrieId.WORLD;
        byte[] prefix = Arrays.copyOfRange(key, lengthAt + 1, key.length);
        return new PieceKey(trie, shape, Nibbles.first(prefix, key[lengthAt]));
    }

    /** Returns the key of the piece's row: the trie, the prefix's length, the prefix. */
    @Override
    public byte[] bytes() {
        int trieBytes = trie.contract().isPresent() ? Bytes32.LENGTH : 0;
        byte[] key = new byte[trieBytes + 1 + (prefix.length() + 1) / 2];
        trie.contract().ifPresent(contract -> contract.write(key, 0));
        key[trieBytes] = (byte) prefix.length();
        prefix.write(key, trieBytes + 1);
        return key;
    }
}

package org.morphogen.trie;

/** Names a piece in its table. */
public interface StoredKey {
    /** Returns the key of the piece's row. */
    byte[] bytes();
}

package org.morphogen.trie;

import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * Names a trie: the state trie, or the storage trie of one contract.
 *
 * @param contract the key of the contract's leaf in the state trie; empty for the state trie itself
 */
public record TrieId(Optional<Bytes32> contract) {
    /** The trie with all accounts. */
    public static final TrieId WORLD = new TrieId(Optional.empty());

    /** Returns the storage trie of the contract whose leaf in the state trie has this key. */
    public static TrieId storageOf(Bytes32 contract) {
        return new TrieId(Optional.of(contract));
    }

    /** Returns a text without the contract, which a client may have asked for. */
    @Override
    public String toString() {
        return contract.isPresent() ? "a storage trie" : "the state trie";
    }
}

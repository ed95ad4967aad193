package org.morphogen.trie;

import java.util.List;
import org.morphogen.hash.Bytes32;

/**
 * What a block changes in one trie.
 *
 * @param trie the trie
 * @param root its root hash before the block; {@link AccountLeaf#EMPTY_ROOT} for a new trie
 * @param leaves the changed leaves, each once, in any order; a leaf may be removed that never was there
 */
public record TrieChange(TrieId trie, Bytes32 root, List<LeafChange> leaves) {
    public TrieChange {
        leaves = List.copyOf(leaves);
        if (leaves.stream().map(LeafChange::key).distinct().count() != leaves.size()) {
            throw new IllegalArgumentException("leaves: a key appears twice");
        }
    }
}

package org.morphogen.coordinator.building.state;

import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.Subtrie;
import org.morphogen.trie.TrieId;

/**
 * What a batch holds of one trie. Its settled pieces stand in {@link BuiltBatch}, up to the two ends that are given here,
 * behind those of the part before.
 */
sealed interface TriePart {
    TrieId trie();

    int branchesEnd();

    int groupsEnd();

    /** A whole trie, with all of its pieces. */
    record Whole(TrieId trie, BuiltTrie built, int branchesEnd, int groupsEnd) implements TriePart {}

    /** All leaves that begin with some prefix, in a trie that has more leaves. */
    record Some(TrieId trie, Subtrie top, int branchesEnd, int groupsEnd) implements TriePart {}
}

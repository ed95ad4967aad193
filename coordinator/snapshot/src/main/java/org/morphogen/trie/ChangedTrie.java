package org.morphogen.trie;

import java.util.HashMap;
import java.util.Map;
import org.morphogen.hash.Bytes32;

/**
 * A trie after a block.
 *
 * @param trie the trie
 * @param root its new root hash
 * @param pieces the pieces that differ from before
 */
public record ChangedTrie(TrieId trie, Bytes32 root, Map<PieceKey, PieceChange> pieces) {
    /** Returns both changes as one, if {@code next} started from the trie as this change has left it. */
    public ChangedTrie then(ChangedTrie next) {
        Map<PieceKey, PieceChange> both = new HashMap<>(pieces);
        next.pieces.forEach((key, change) ->
                both.merge(key, change, (first, second) -> new PieceChange(first.before(), second.after())));
        both.values().removeIf(PieceChange::isNone);
        return new ChangedTrie(trie, next.root, both);
    }
}

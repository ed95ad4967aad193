package org.morphogen.trie;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * One attempt to list all pieces of a trie that goes away as a whole. Where a piece is not known it asks for it and goes
 * on elsewhere. Not thread-safe.
 */
final class TrieRemoval {
    private final KnownTrie trie;
    private final long maxBytes;
    private final Map<PieceKey, PieceChange> pieces = new HashMap<>();
    private long bytes;
    private boolean isComplete = true;

    TrieRemoval(KnownTrie trie, long maxBytes) {
        this.trie = trie;
        this.maxBytes = maxBytes;
    }

    /** Lists the pieces of the trie with this root. Fails with SNAPSHOT_INVALID if one is missing. */
    TrieRemoval remove(Bytes32 root) {
        if (!root.equals(AccountLeaf.EMPTY_ROOT)) {
            remove(Nibbles.NONE, NodeReference.hash(root));
        }
        return this;
    }

    /** Returns whether the pieces found so far have more bytes than allowed. */
    boolean isTooLarge() {
        return bytes > maxBytes;
    }

    /** Returns whether all pieces are known. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns the trie without leaves. */
    ChangedTrie removed() {
        return new ChangedTrie(trie.id(), AccountLeaf.EMPTY_ROOT, pieces);
    }

    private void remove(Nibbles prefix, NodeReference top) {
        switch (trie.open(prefix, top)) {
            case OpenedPiece.Unread unread -> isComplete = false;
            case OpenedPiece.Missing missing -> throw trie.damaged();
            case OpenedPiece.OfGroup(Leaves leaves) ->
                add(PieceKey.group(trie.id(), prefix), leaves.group(0, leaves.count(), prefix.length()));
            case OpenedPiece.OfBranch(Branch branch) -> {
                add(PieceKey.branch(trie.id(), prefix), branch.bytes());
                removeBelow(Fork.of(prefix, branch));
            }
        }
    }

    private void removeBelow(Fork fork) {
        for (int nibble = 0; nibble < Branch.CHILDREN && !isTooLarge(); nibble++) {
            if (!fork.child(nibble).isNone()) {
                remove(fork.path().plus(nibble), fork.child(nibble));
            }
        }
    }

    private void add(PieceKey key, byte[] piece) {
        pieces.put(key, new PieceChange(Optional.of(piece), Optional.empty()));
        bytes += piece.length;
    }
}

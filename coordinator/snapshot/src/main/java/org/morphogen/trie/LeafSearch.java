package org.morphogen.trie;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.morphogen.hash.Bytes32;

/**
 * One attempt to find leaves of one trie with the pieces that are known. Where a piece is not known it asks for it and
 * goes on elsewhere. Not thread-safe.
 */
final class LeafSearch {
    private final KnownTrie trie;
    private final Map<Bytes32, byte[]> found = new ConcurrentHashMap<>();
    private final Queue<Bytes32> unfinished = new ConcurrentLinkedQueue<>();
    private volatile boolean isComplete = true;
    private volatile boolean isDamaged;

    LeafSearch(KnownTrie trie) {
        this.trie = trie;
    }

    /** Searches the whole trie with this root. */
    LeafSearch find(Bytes32 root, List<Bytes32> keys) {
        if (!root.equals(AccountLeaf.EMPTY_ROOT)) {
            find(Nibbles.NONE, NodeReference.hash(root), keys);
        }
        return this;
    }

    /** Returns whether all pieces on the way to the keys are known. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns the keys on whose way a piece is not known. */
    List<Bytes32> unfinished() {
        return List.copyOf(unfinished);
    }

    /** Returns the stored values of the keys that have a leaf. Fails with SNAPSHOT_INVALID if a piece is missing. */
    Map<Bytes32, byte[]> found() {
        if (isDamaged) {
            throw trie.damaged();
        }
        return found;
    }

    private void find(Nibbles prefix, NodeReference top, List<Bytes32> keys) {
        switch (trie.open(prefix, top)) {
            case OpenedPiece.Unread unread -> {
                isComplete = false;
                unfinished.addAll(keys);
            }
            case OpenedPiece.Missing missing -> isDamaged = true;
            case OpenedPiece.OfGroup(Leaves leaves) ->
                keys.forEach(key -> leaves.find(key).ifPresent(leaf -> found.put(key, leaves.value(leaf))));
            case OpenedPiece.OfBranch(Branch branch) -> findBelow(Fork.of(prefix, branch), keys);
        }
    }

    private void findBelow(Fork fork, List<Bytes32> keys) {
        Map<Integer, List<Bytes32>> below = new TreeMap<>();
        for (Bytes32 key : keys) {
            byte[] bytes = key.bytes();
            if (fork.path().begin(bytes)) {
                below.computeIfAbsent(Nibbles.at(bytes, 0, fork.depth()), nibble -> new ArrayList<>())
                        .add(key);
            }
        }
        PartsBelow.of(below, keys.size())
                .filter(part -> !fork.child(part.getKey()).isNone())
                .forEach(part -> find(fork.path().plus(part.getKey()), fork.child(part.getKey()), part.getValue()));
    }
}

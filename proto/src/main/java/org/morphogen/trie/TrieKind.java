package org.morphogen.trie;

import java.util.List;
import org.morphogen.hash.Bytes32;

/**
 * What one kind of state tree decides: how keys are derived, and how pieces are hashed. Everything else about pieces,
 * above all where a trie is cut, is the same for all kinds. Implementations are thread-safe.
 */
public interface TrieKind {
    /** Returns the kind of tree in which Ethereum keeps its state. This is the only place that names a kind. */
    static TrieKind ofEthereum() {
        return MerklePatricia.KIND;
    }

    /** Returns the key of an account's leaf in the state trie. */
    Bytes32 accountKey(byte[] address);

    /** Returns the key of a slot's leaf in the storage trie of its contract. */
    Bytes32 slotKey(Bytes32 slot);

    /**
     * Returns what the parent of a group calls the group's top node.
     *
     * @param from the group's first leaf
     * @param to the leaf after the group's last one
     * @param depth the number of nibbles of the group's prefix
     */
    default NodeReference group(Leaves leaves, int from, int to, int depth) {
        return groups(leaves, new int[] {from, to}, depth).getFirst();
    }

    /**
     * Returns {@link #group} for several groups, which takes less time than one by one.
     *
     * @param starts the first leaf of each of up to 16 groups, and then the leaf after the last group
     */
    List<NodeReference> groups(Leaves leaves, int[] starts, int depth);

    /** Returns what the parent of a branch calls the branch's top node. */
    NodeReference branch(Branch branch);

    /** Returns the root hash of a trie whose top node this is; {@link NodeReference#NONE} for a trie without leaves. */
    Bytes32 root(NodeReference top);

    /** Returns the nodes that a branch stands for in a proof; the first is all that a key needs which turns away from it. */
    List<byte[]> nodes(Branch branch);

    /**
     * Returns the nodes on a key's path below a group's prefix, down to the key's leaf or to where the trie proves that
     * there is none.
     */
    List<byte[]> nodes(Leaves leaves, int prefixLength, Bytes32 key);
}

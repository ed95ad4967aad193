package org.morphogen.trie;

import java.util.ArrayList;
import java.util.List;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * The trie that Ethereum has had since its beginning (yellow paper, appendix D): 16 children a node, keys and nodes
 * hashed with Keccak-256. Thread-safe.
 */
final class MerklePatricia implements TrieKind {
    static final TrieKind KIND = new MerklePatricia();

    private static final ThreadLocal<NodeWriter> WRITER = ThreadLocal.withInitial(NodeWriter::new);

    private MerklePatricia() {}

    @Override
    public Bytes32 accountKey(byte[] address) {
        return Keccak256.of(address);
    }

    @Override
    public Bytes32 slotKey(Bytes32 slot) {
        return Keccak256.of(slot.bytes());
    }

    @Override
    public List<NodeReference> groups(Leaves leaves, int[] starts, int depth) {
        return WRITER.get().references(leaves, starts, depth);
    }

    @Override
    public NodeReference branch(Branch branch) {
        return WRITER.get().reference(branch);
    }

    @Override
    public Bytes32 root(NodeReference top) {
        return top.isNone() ? AccountLeaf.EMPTY_ROOT : top.hash();
    }

    /** Returns the nodes that a branch stands for: the extension if it has one, and the node with the children. */
    @Override
    public List<byte[]> nodes(Branch branch) {
        byte[] node = WRITER.get().node(branch);
        if (branch.skipped().length() == 0) {
            return List.of(node);
        }
        NodeReference below = branch(new Branch(branch.weight(), Nibbles.NONE, branch.children()));
        return List.of(WRITER.get().extension(branch.skipped(), below), node);
    }

    @Override
    public List<byte[]> nodes(Leaves leaves, int prefixLength, Bytes32 key) {
        byte[] path = key.bytes();
        List<byte[]> nodes = new ArrayList<>();
        int from = 0;
        int to = leaves.count();
        int depth = prefixLength;
        while (from < to) {
            nodes.add(WRITER.get().node(leaves, from, to, depth));
            int shared = to - from == 1 ? Nibbles.IN_KEY : leaves.shared(from, to - 1);
            if (shared == Nibbles.IN_KEY
                    || Nibbles.shared(leaves.keys(), from * Bytes32.LENGTH, path, 0, shared) < shared) {
                return nodes;
            }
            if (shared == depth) {
                int next = Nibbles.at(path, 0, depth);
                while (from < to && leaves.nibble(from, depth) < next) {
                    from++;
                }
                to = leaves.endOf(next, depth, from, to);
                depth++;
            } else {
                depth = shared;
            }
        }
        return nodes;
    }
}

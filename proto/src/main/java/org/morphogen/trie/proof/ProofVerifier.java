package org.morphogen.trie.proof;

import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.RlpException;
import org.morphogen.trie.proof.TrieNode.Child;
import org.morphogen.trie.proof.TrieNode.Extension;
import org.morphogen.trie.proof.TrieNode.Fork;
import org.morphogen.trie.proof.TrieNode.Leaf;

/**
 * Verifies what a proof says about one key of a Merkle Patricia trie. The proof lists the nodes from the root on. Nodes
 * under 32 bytes stand within their parents and are not listed, except the root; a trie without leaves has no nodes.
 */
public final class ProofVerifier {
    private static final Bytes32 EMPTY_ROOT = Keccak256.of(new byte[] {(byte) 0x80});

    private final String key;
    private final Iterator<byte[]> nodes;
    /** The number of the key's nibbles that lie behind. */
    private int depth;

    private ProofVerifier(Bytes32 key, List<byte[]> nodes) {
        this.key = key.hex();
        this.nodes = nodes.iterator();
    }

    /**
     * Returns the value that the trie has for a key, or empty if it has none.
     *
     * @param root the trie's root hash, from a source that can be trusted
     * @param key the hashed key
     * @throws MorphogenException PROOF_INVALID for whatever is wrong with the nodes, always with the same message
     */
    public static Optional<byte[]> verify(Bytes32 root, Bytes32 key, List<byte[]> nodes) {
        try {
            ProofVerifier verifier = new ProofVerifier(key, nodes);
            Optional<byte[]> value = root.equals(EMPTY_ROOT) ? Optional.empty() : verifier.follow(root);
            NodeParser.require(!verifier.nodes.hasNext(), "nodes are left over");
            return value;
        } catch (RlpException e) {
            throw invalid();
        }
    }

    /** Returns the failure of every invalid proof. It does not tell what is wrong, which may hang on what was asked. */
    public static MorphogenException invalid() {
        return FailureReason.PROOF_INVALID.because("A proof does not lead from the state root to the answer.");
    }

    private Optional<byte[]> follow(Bytes32 root) {
        TrieNode node = listed(root);
        while (true) {
            Child next;
            switch (node) {
                case Leaf leaf -> {
                    return passes(leaf.path()) ? Optional.of(HexFormat.of().parseHex(leaf.value())) : Optional.empty();
                }
                case Extension extension -> next = passes(extension.path()) ? extension.below() : Child.NONE;
                case Fork fork -> next = fork.children().get(HexFormat.fromHexDigit(key.charAt(depth++)));
            }
            if (!next.exists()) {
                return Optional.empty();
            }
            TrieNode child = next.node().orElseGet(() -> listed(next.hash().orElseThrow()));
            NodeParser.require(
                    child instanceof Fork || !(node instanceof Extension), "an extension's child is not a fork");
            node = child;
        }
    }

    /** Returns the next node of the list, which must have this hash. */
    private TrieNode listed(Bytes32 hash) {
        NodeParser.require(nodes.hasNext(), "a node is missing");
        byte[] node = nodes.next();
        NodeParser.require(Keccak256.of(node).equals(hash), "a node does not match the hash in its parent");
        NodeParser.require(depth == 0 || node.length >= Bytes32.LENGTH, "a small node is not embedded in its parent");
        return NodeParser.parse(node, depth);
    }

    /** Goes on along a path if the key does, and returns whether it does. */
    private boolean passes(String path) {
        boolean same = key.startsWith(path, depth);
        depth += path.length();
        return same;
    }
}

package org.morphogen.trie;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.proof.ProofVerifier;

/**
 * Puts the proof for a key of a trie together from pieces: the branches of all the key's prefixes, and
 * the group below them. It is used twice, when the branches are there, and when the group is there too. What it returns
 * may come from a party that lies; {@link ProofVerifier} tells. Not thread-safe.
 */
public final class TrieProver {
    private final TrieKind kind = TrieKind.ofEthereum();

    /**
     * A way from the root towards a key.
     *
     * @param nodes the nodes on it that branches tell
     * @param group the prefix of the group that the way leads to; empty if the branches prove that the key is absent
     * @param top what the last branch, or the trie's root, names of the group
     */
    private record Way(List<byte[]> nodes, Optional<Nibbles> group, NodeReference top) {}

    /**
     * Returns the key of the group that the proof needs, or empty if it needs none: the trie has no leaves, or the
     * branches prove that the key is absent. Whatever the items are, there is an answer.
     *
     * @param root the trie's root hash; empty if it is not known yet, as a contract's storage root before the contract's
     *     own proof is there
     * @param items what was found under the keys of branches
     */
    public Optional<PieceKey> group(TrieId trie, Optional<Bytes32> root, Bytes32 key, PieceItems items) {
        if (root.isPresent() && root.get().equals(AccountLeaf.EMPTY_ROOT)) {
            return Optional.empty();
        }
        return way(trie, root, key, items).group().map(prefix -> PieceKey.group(trie, prefix));
    }

    /**
     * Returns the proof: the nodes from the root to the key, without those under 32 bytes, which stand within their
     * parents. The root is there whatever its size. A trie without leaves has no nodes.
     *
     * @param items what was found under the keys of branches, and of the group that {@link #group} names
     * @throws MorphogenException PROOF_INVALID if the group is missing or wrong
     */
    public List<byte[]> proof(TrieId trie, Bytes32 root, Bytes32 key, PieceItems items) {
        if (root.equals(AccountLeaf.EMPTY_ROOT)) {
            return List.of();
        }
        Way way = way(trie, Optional.of(root), key, items);
        List<byte[]> nodes = new ArrayList<>(way.nodes());
        way.group().ifPresent(prefix -> {
            Leaves leaves =
                    new PieceFinder(kind, items).group(trie, prefix, way.top()).orElseThrow(ProofVerifier::invalid);
            nodes.addAll(kind.nodes(leaves, prefix.length(), key));
        });
        List<byte[]> listed = new ArrayList<>(nodes.subList(0, 1));
        nodes.stream().skip(1).filter(node -> node.length >= Bytes32.LENGTH).forEach(listed::add);
        return listed;
    }

    private Way way(TrieId trie, Optional<Bytes32> root, Bytes32 key, PieceItems items) {
        PieceFinder finder = new PieceFinder(kind, items);
        List<byte[]> nodes = new ArrayList<>();
        Nibbles prefix = Nibbles.NONE;
        NodeReference top = root.map(NodeReference::hash).orElse(NodeReference.NONE);
        while (true) {
            Optional<Branch> branch = finder.branch(trie, prefix, top);
            if (branch.isEmpty()) {
                return new Way(nodes, Optional.of(prefix), top);
            }
            List<byte[]> own = kind.nodes(branch.get());
            Nibbles path = prefix.plus(branch.get().skipped());
            if (!path.begin(key.bytes())) {
                nodes.add(own.getFirst());
                return new Way(nodes, Optional.empty(), top);
            }
            nodes.addAll(own);
            int next = Nibbles.at(key.bytes(), 0, path.length());
            top = branch.get().children().get(next);
            if (top.isNone()) {
                return new Way(nodes, Optional.empty(), top);
            }
            prefix = path.plus(next);
        }
    }
}

package org.morphogen.trie;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.morphogen.hash.Bytes32;

/**
 * A piece that must exist, since its parent names it, or an account if it is the top of a storage trie. It is known by
 * its place and by its hash, so it can be found among the items of any rows, and nothing else passes for it.
 *
 * @param trie the trie that the piece belongs to
 * @param prefix the nibbles that the keys of all leaves below begin with
 * @param node what the parent holds of the piece's top node
 */
public record ExpectedPiece(TrieId trie, Nibbles prefix, NodeReference node) {
    private static final TrieKind KIND = TrieKind.ofEthereum();

    /** Returns the piece at the top of the trie with this root. */
    public static ExpectedPiece top(TrieId trie, Bytes32 root) {
        return new ExpectedPiece(trie, Nibbles.NONE, NodeReference.hash(root));
    }

    /**
     * Returns the piece that {@link #key} and {@link #parentHolds} describe. Prefixes are short, so a key of more than
     * 32 bytes begins with a contract.
     */
    public static ExpectedPiece read(byte[] key, byte[] parentHolds) {
        PieceKey place = PieceKey.read(PieceKey.Shape.BRANCH, key);
        return new ExpectedPiece(place.trie(), place.prefix(), NodeReference.read(parentHolds, 0, parentHolds.length));
    }

    /** Returns the key under which the piece stands in a table. */
    public byte[] key() {
        return PieceKey.branch(trie, prefix).bytes();
    }

    /** Returns what the parent holds of the piece: 32 bytes are a hash, fewer the top node itself. */
    public byte[] parentHolds() {
        return node.bytes();
    }

    /** Returns the pieces below this one if the item is this piece and a branch. */
    public Optional<List<ExpectedPiece>> below(byte[] item) {
        return finder(item).branch(trie, prefix, node).map(branch -> {
            Nibbles path = prefix.plus(branch.skipped());
            return IntStream.range(0, Branch.CHILDREN)
                    .filter(nibble -> !branch.children().get(nibble).isNone())
                    .mapToObj(nibble -> new ExpectedPiece(
                            trie, path.plus(nibble), branch.children().get(nibble)))
                    .toList();
        });
    }

    /** Returns the leaves if the item is this piece and a group. */
    public Optional<Leaves> leaves(byte[] item) {
        return finder(item).group(trie, prefix, node);
    }

    private static PieceFinder finder(byte[] item) {
        return new PieceFinder(KIND, key -> List.of(item));
    }

    /** Returns a text without the prefix. */
    @Override
    public String toString() {
        return "a piece of " + trie;
    }
}

package org.morphogen.trie;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * One trie as it is before a block, as far as its pieces were read. Compares each piece with what its parent holds of
 * it, once. Several threads may open pieces at once, but not while others are read.
 */
final class KnownTrie {
    /** A prefix hardly ever gets a branch by chance if prefixes of its length weigh the limit divided by this. */
    private static final int UNEVENNESS = 3;

    private final TrieKind kind;
    private final TrieId trie;
    private final TrieShape shape;
    private final KnownPieces pieces;
    private final PieceFinder finder;
    private final Map<Place, OpenedPiece> opened = new ConcurrentHashMap<>();
    private final Set<Bytes32> expected = new HashSet<>();

    /** Names a piece by its prefix, and by what its parent holds of it. */
    private record Place(Nibbles prefix, NodeReference top) {}

    KnownTrie(TrieKind kind, TrieId trie, TrieShape shape, KnownPieces pieces) {
        this.kind = kind;
        this.trie = trie;
        this.shape = shape;
        this.pieces = pieces;
        this.finder = new PieceFinder(kind, pieces::items);
    }

    TrieId id() {
        return trie;
    }

    TrieShape shape() {
        return shape;
    }

    /** Returns the piece under a prefix, of which the parent holds {@code top}. Asks for it if it was not read. */
    OpenedPiece open(Nibbles prefix, NodeReference top) {
        Place place = new Place(prefix, top);
        OpenedPiece known = opened.get(place);
        if (known == null) {
            known = find(prefix, top);
            if (!(known instanceof OpenedPiece.Unread)) {
                opened.put(place, known);
            }
        }
        return known;
    }

    private OpenedPiece find(Nibbles prefix, NodeReference top) {
        boolean branchRead = pieces.has(PieceKey.branch(trie, prefix));
        Optional<Branch> branch = finder.branch(trie, prefix, top);
        if (branch.isPresent()) {
            return new OpenedPiece.OfBranch(branch.get());
        }
        boolean groupRead = pieces.has(PieceKey.group(trie, prefix));
        if (!branchRead || !groupRead) {
            return new OpenedPiece.Unread();
        }
        return finder.group(trie, prefix, top)
                .<OpenedPiece>map(OpenedPiece.OfGroup::new)
                .orElseGet(OpenedPiece.Missing::new);
    }

    /** Asks for the branches of the prefixes of these keys that branches usually have. */
    void askForBranches(List<Bytes32> keys) {
        askForBranches(keys, shape.levels());
    }

    /** Returns those of these keys that {@link #askForLikelyBranches} has not seen. */
    List<Bytes32> unexpected(List<Bytes32> keys) {
        return keys.stream().filter(key -> !expected.contains(key)).toList();
    }

    /** Asks for the branch at the top, which tells what the trie weighs. */
    void askForTop() {
        pieces.has(PieceKey.branch(trie, Nibbles.NONE));
    }

    /**
     * Asks for the branches that these keys probably meet, once the top is read. Keys are hashes, so each child of a branch
     * has about a sixteenth of its weight.
     */
    void askForLikelyBranches(List<Bytes32> keys) {
        PieceKey top = PieceKey.branch(trie, Nibbles.NONE);
        long weight = pieces.items(top).stream()
                .flatMap(item -> Branch.read(item).stream())
                .mapToLong(Branch::weight)
                .max()
                .orElse(0);
        int levels = 0;
        for (; weight > shape.limit() / UNEVENNESS && levels < shape.levels(); weight /= Branch.CHILDREN) {
            levels++;
        }
        askForBranches(keys, levels);
        expected.addAll(keys);
    }

    private void askForBranches(List<Bytes32> keys, int levels) {
        for (Bytes32 key : keys) {

            for (int length = 0; length < levels; length++) {
                pieces.has(PieceKey.branch(trie, Nibbles.prefix(key, length)));
            }
        }
    }

    /**
     * Returns the root hash that the trie seems to have: that of the first piece under the empty prefix. It is right
     * unless a piece of another trie has the same tag. Empty if the trie has no leaves, or if the piece was not read; it is
     * asked for then.
     */
    Optional<Bytes32> likelyRoot() {
        PieceKey branch = PieceKey.branch(trie, Nibbles.NONE);
        PieceKey group = PieceKey.group(trie, Nibbles.NONE);
        Stream<NodeReference> branches = pieces.has(branch)
                ? pieces.items(branch).stream()
                        .flatMap(item -> Branch.read(item).stream().map(kind::branch))
                : Stream.empty();
        return branches.findFirst()
                .or(() -> pieces.has(group)
                        ? pieces.items(group).stream()
                                .flatMap(item -> Leaves.ofGroup(Nibbles.NONE, item).stream())
                                .map(leaves -> kind.group(leaves, 0, leaves.count(), 0))
                                .findFirst()
                        : Optional.empty())
                .map(kind::root);
    }

    /** Returns the failure to throw if a piece is missing that must be there. */
    MorphogenException damaged() {
        return FailureReason.SNAPSHOT_INVALID.because(
                "A piece of " + trie + " is missing, or does not match its parent piece or the trie root.");
    }
}

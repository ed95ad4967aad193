package org.morphogen.bintree;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.morphogen.hash.Bytes32;

/** Assembles proofs from the pieces that a client has found. Secret; not thread-safe. */
public final class TreeProver {
    private final Bytes32 root;
    private final Function<PieceId, List<byte[]>> found;
    private final Map<Reference, Reference.Opened> opened = new HashMap<>();

    /** {@code found} returns all items with a piece's tag, and may find more later. */
    public TreeProver(Bytes32 root, Function<PieceId, List<byte[]>> found) {
        this.root = root;
        this.found = found;
    }

    /**
     * Returns the piece that a key's proof lacks once the branches of its prefixes are found. That is a group, or a branch beside
     * the key's path, whose top node shows that the key is absent.
     */
    public Optional<PieceId> missingPiece(Prefix key) {
        List<Reference> missing = new ArrayList<>();
        walk(Reference.toRoot(root), List.of(key), node -> {}, missing::add);
        return missing.stream().findFirst().map(reference -> reference.places().getLast());
    }

    /** Returns the nodes for {@link TreeProof}, which refuses them if a piece is missing. */
    public List<byte[]> proof(List<Prefix> keys) {
        List<byte[]> nodes = new ArrayList<>();
        walk(Reference.toRoot(root), keys, nodes::add, unused -> {});
        return nodes;
    }

    private void walk(Reference from, List<Prefix> keys, Consumer<byte[]> nodes, Consumer<Reference> missing) {
        Reference.Opened piece =
                opened.computeIfAbsent(from, unused -> from.open(found).orElse(null));
        if (piece == null) {
            missing.accept(from);
        } else {
            piece.top().walk(keys, nodes, (below, turning) -> walk(below, turning, nodes, missing));
        }
    }
}

package org.morphogen.bintree;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.hash.Bytes32;

/**
 * What a branch knows of a piece below it.
 *
 * @param path the piece's prefix
 * @param start the first bit of keys that the piece's top node covers. It depends on the siblings, and the hash depends on it
 * @param weight a group's weight, or {@link Piece#BRANCH_WEIGHT}
 */
public record Reference(Prefix path, int start, int weight, Bytes32 hash) implements Item {
    /** Nothing tells the shape or the weight of the top piece. */
    private static final int UNKNOWN = 0;

    public static Reference toRoot(Bytes32 root) {
        return new Reference(Prefix.EMPTY, 0, UNKNOWN, root);
    }

    /** Returns where the piece may be: one place, or two for the top piece. */
    public List<PieceId> places() {
        return weight == UNKNOWN
                ? List.of(new PieceId(path, true), new PieceId(path, false))
                : List.of(new PieceId(path, weight == Piece.BRANCH_WEIGHT));
    }

    /** Returns the piece if these bytes are the one that is meant, in its only encoding. Rows may hold anything. */
    public Optional<Opened> open(PieceId place, byte[] bytes) {
        return Piece.read(place.isBranch(), bytes)
                .filter(piece -> (weight == UNKNOWN || piece.weight() == weight)
                        && piece.items()
                                .getFirst()
                                .path()
                                .first(piece.sharedNibbles())
                                .startsWith(path))
                .map(piece -> new Opened(place, piece, Node.of(piece.items(), start)))
                .filter(opened -> opened.top().hash().equals(hash));
    }

    /** Returns the piece among all that was found in its places. */
    public Optional<Opened> open(Function<PieceId, List<byte[]>> found) {
        return places().stream()
                .flatMap(place -> found.apply(place).stream().flatMap(bytes -> open(place, bytes).stream()))
                .findFirst();
    }

    /** A piece whose hash is the expected one, and its nodes. */
    public record Opened(PieceId place, Piece piece, Node top) {}

    @Override
    public String toString() {
        return "Reference[hidden]";
    }
}

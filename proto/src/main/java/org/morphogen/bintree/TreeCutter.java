package org.morphogen.bintree;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.morphogen.hash.Bytes32;

/**
 * Cuts ascending items into pieces, with one path and one group in memory. A snapshot gives it all leaves, and a block gives it
 * references in place of what it has not opened.
 */
public final class TreeCutter {
    private final Iterator<? extends Item> source;
    private final BiConsumer<PieceId, Piece> pieces;
    private final Consumer<Reference> unusable;
    private final List<Item> ahead = new ArrayList<>();

    private TreeCutter(
            Iterator<? extends Item> source, BiConsumer<PieceId, Piece> pieces, Consumer<Reference> unusable) {
        this.source = source;
        this.pieces = pieces;
        this.unusable = unusable;
    }

    /** Returns the root. */
    public static Bytes32 cut(Iterator<Leaf> leaves, BiConsumer<PieceId, Piece> pieces) {
        return cut(leaves, pieces, unused -> {});
    }

    /**
     * Returns the root, unless a reference is unusable: then the result is void, and that piece's items must take its place.
     *
     * @param unusable hears of each reference whose piece would move, merge, or get another hash from its siblings
     */
    public static Bytes32 cut(
            Iterator<? extends Item> items, BiConsumer<PieceId, Piece> pieces, Consumer<Reference> unusable) {
        TreeCutter cutter = new TreeCutter(items, pieces, unusable);
        return cutter.has(0) ? cutter.place(cutter.take(0), Prefix.EMPTY, 0).hash() : Bytes32.ZERO;
    }

    private boolean has(int index) {
        while (ahead.size() <= index && source.hasNext()) {
            ahead.add(source.next());
        }
        return index < ahead.size();
    }

    private boolean isUnder(int index, Prefix path, int nibbles) {
        return has(index) && ahead.get(index).path().sharedBits(path) >= 4 * nibbles;
    }

    /** Takes all next items that share {@code depth} nibbles. Returns the items of their top piece, or a lone reference. */
    private List<Item> take(int depth) {
        Prefix path = ahead.getFirst().path();
        int weight = ahead.getFirst().weight();
        int count = 1;
        for (; weight <= Piece.LIMIT && isUnder(count, path, depth); count++) {
            weight += ahead.get(count).weightAfter(ahead.get(count - 1));
        }
        if (weight <= Piece.LIMIT || !isUnder(1, path, depth)) {
            List<Item> group = List.copyOf(ahead.subList(0, count));
            ahead.subList(0, count).clear();
            return count == 1 ? group : leavesOf(group);
        }
        List<List<Item>> children = new ArrayList<>();
        List<Prefix> prefixes = new ArrayList<>();
        while (isUnder(0, path, depth)) {
            prefixes.add(ahead.getFirst().path().first(depth + 1));
            children.add(take(depth + 1));
        }
        return children.size() == 1
                ? children.getFirst()
                : IntStream.range(0, children.size())
                        .<Item>mapToObj(i -> place(children.get(i), prefixes.get(i), Piece.startOf(prefixes, i)))
                        .toList();
    }

    /** A group that would contain references gets only its first item, since the result is void anyway. */
    private List<Item> leavesOf(List<Item> group) {
        List<Reference> closed = group.stream()
                .filter(Reference.class::isInstance)
                .map(Reference.class::cast)
                .toList();
        closed.forEach(unusable);
        return closed.isEmpty() ? group : group.subList(0, 1);
    }

    private Reference place(List<Item> items, Prefix prefix, int start) {
        if (items.size() == 1 && items.getFirst() instanceof Reference kept) {
            if (!kept.path().equals(prefix) || kept.start() != start) {
                unusable.accept(kept);
            }
            return new Reference(prefix, start, kept.weight(), kept.hash());
        }
        Piece piece = new Piece(items);
        pieces.accept(new PieceId(prefix, piece.isBranch()), piece);
        return new Reference(
                prefix, start, piece.weight(), Node.of(items, start).hash());
    }
}

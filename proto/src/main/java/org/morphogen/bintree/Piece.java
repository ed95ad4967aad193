package org.morphogen.bintree;

import com.google.common.collect.Comparators;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/** A group or a branch, and its bytes in a row. Its items ascend, and there is at least one. */
public record Piece(List<Item> items) {
    /** The greatest weight of a group. An account's stem always weighs less, so it lies in one group. */
    public static final int LIMIT = 3072;

    public static final int BRANCH_WEIGHT = LIMIT + 1;

    /** The longest shared prefix, and for each child its weight and its hash. */
    public static final int MAX_BRANCH_BYTES = 1 + 66 + 16 * (Short.BYTES + Bytes32.LENGTH);

    private static final int CHILDREN = 16;

    public boolean isBranch() {
        return items.getFirst() instanceof Reference;
    }

    public int weight() {
        int weight = items.getFirst().weight();
        for (int i = 1; i < items.size(); i++) {
            weight += items.get(i).weightAfter(items.get(i - 1));
        }
        return Math.min(weight, BRANCH_WEIGHT);
    }

    int sharedNibbles() {
        return items.getFirst().path().sharedBits(items.getLast().path()) / 4;
    }

    /** Returns the {@link Reference#start} of one among the children of a branch. */
    static int startOf(List<Prefix> children, int child) {
        Prefix own = children.get(child);
        int left = child > 0 ? own.sharedBits(children.get(child - 1)) : 0;
        int right = child + 1 < children.size() ? own.sharedBits(children.get(child + 1)) : 0;
        return Math.max(left, right) + 1;
    }

    public byte[] bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(isBranch() ? MAX_BRANCH_BYTES : weight());
        if (isBranch()) {
            int fork = sharedNibbles();
            int weightsAt =
                    bytes.put(items.getFirst().path().first(fork).encoded()).position();
            bytes.position(weightsAt + CHILDREN * Short.BYTES);
            for (Item child : items) {
                bytes.putShort(weightsAt + child.path().nibble(fork) * Short.BYTES, (short) child.weight());
                bytes.put(((Reference) child).hash().bytes());
            }
        } else {
            Prefix previous = Prefix.EMPTY;
            for (Item leaf : items) {
                ((Leaf) leaf).write(previous, bytes);
                previous = leaf.path();
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** Returns nothing unless the bytes are what {@link #bytes} gives for a piece of this shape. */
    public static Optional<Piece> read(boolean isBranch, byte[] bytes) {
        try {
            ByteBuffer from = ByteBuffer.wrap(bytes);
            Piece piece = new Piece(isBranch ? children(from) : leaves(from));
            boolean isSound = piece.items.size() >= (isBranch ? 2 : 1)
                    && Comparators.isInStrictOrder(piece.items, Comparator.comparing(Item::path))
                    && (piece.weight() > LIMIT) == isBranch
                    && Arrays.equals(piece.bytes(), bytes);
            return isSound ? Optional.of(piece) : Optional.empty();
        } catch (IllegalArgumentException
                | IndexOutOfBoundsException
                | BufferUnderflowException
                | BufferOverflowException e) {
            return Optional.empty();
        }
    }

    private static List<Item> leaves(ByteBuffer from) {
        List<Item> leaves = new ArrayList<>();
        while (from.hasRemaining()) {
            leaves.add(
                    Leaf.read(leaves.isEmpty() ? Prefix.EMPTY : leaves.getLast().path(), from));
        }
        return leaves;
    }

    private static List<Item> children(ByteBuffer from) {
        Prefix fork = Prefix.read(from);
        List<Prefix> paths = new ArrayList<>();
        List<Integer> weights = new ArrayList<>();
        for (int nibble = 0; nibble < CHILDREN; nibble++) {
            int weight = Short.toUnsignedInt(from.getShort());
            if (weight > 0) {
                paths.add(fork.child(nibble));
                weights.add(weight);
            }
        }
        List<Item> children = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            byte[] hash = new byte[Bytes32.LENGTH];
            from.get(hash);
            children.add(new Reference(paths.get(i), startOf(paths, i), weights.get(i), Bytes32.of(hash)));
        }
        return children;
    }

    @Override
    public String toString() {
        return "Piece[hidden]";
    }
}

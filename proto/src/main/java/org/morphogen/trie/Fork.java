package org.morphogen.trie;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.morphogen.hash.Bytes32;

/** A branch that still gets children, or whose prefix is not settled yet. Not thread-safe. */
final class Fork implements Subtrie {
    /** The nibbles that all leaves below share; they differ in the next one. */
    private final Nibbles path;

    private final NodeReference[] children = new NodeReference[Branch.CHILDREN];
    private long weight;
    private TrieCounts counts = TrieCounts.NONE;

    Fork(Nibbles path) {
        this.path = path;
        Arrays.fill(children, NodeReference.NONE);
    }

    /** Returns the fork of a branch that has this prefix. */
    static Fork of(Nibbles prefix, Branch branch) {
        Fork fork = new Fork(prefix.plus(branch.skipped()));
        for (int nibble = 0; nibble < Branch.CHILDREN; nibble++) {
            fork.children[nibble] = branch.children().get(nibble);
        }
        fork.weight = branch.weight();
        return fork;
    }

    /** Reads what {@link #save} has written. */
    static Fork restore(DataInput in) throws IOException {
        byte[] key = new byte[Bytes32.LENGTH];
        byte[] branch = new byte[Branch.BYTES];
        in.readFully(key);
        in.readFully(branch);
        Fork fork = of(
                Nibbles.first(key, in.readInt()),
                Branch.read(branch).orElseThrow(() -> new IOException("a saved branch is damaged")));
        fork.counts = new TrieCounts(in.readLong(), in.readLong(), in.readLong(), in.readInt());
        return fork;
    }

    void save(DataOutput out) throws IOException {
        out.write(path.lowestKey());
        out.write(branch(depth()).bytes());
        out.writeInt(depth());
        out.writeLong(counts.leaves());
        out.writeLong(counts.branches());
        out.writeLong(counts.groups());
        out.writeInt(counts.longestBranchPrefix());
    }

    Nibbles path() {
        return path;
    }

    int depth() {
        return path.length();
    }

    @Override
    public long weight() {
        return weight;
    }

    TrieCounts counts() {
        return counts;
    }

    /** Adds a child, what the leaves below it weigh, and what they count. */
    void put(int nibble, NodeReference child, long childWeight, TrieCounts childCounts) {
        children[nibble] = child;
        weight += childWeight;
        counts = counts.plus(childCounts);
    }

    NodeReference child(int nibble) {
        return children[nibble];
    }

    /** Returns the number of children that exist. */
    int childCount() {
        return (int) Arrays.stream(children).filter(child -> !child.isNone()).count();
    }

    /** Removes a child, and what the leaves below it weigh. */
    void remove(int nibble, long childWeight) {
        children[nibble] = NodeReference.NONE;
        weight -= childWeight;
    }

    /** Returns the branch as a piece whose prefix has {@code depth} nibbles. */
    Branch branch(int depth) {
        return new Branch(weight, path.part(depth, path.length()), List.of(children));
    }
}

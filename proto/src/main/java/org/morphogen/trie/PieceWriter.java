package org.morphogen.trie;

import java.util.List;

/** Settles pieces of one trie: hashes them and passes them on. Not thread-safe. */
final class PieceWriter {
    private final TrieKind kind;
    private final TrieId trie;
    private final PieceSink sink;

    PieceWriter(TrieKind kind, TrieId trie, PieceSink sink) {
        this.kind = kind;
        this.trie = trie;
        this.sink = sink;
    }

    /** Settles a subtrie below a fork. */
    void settle(Subtrie child, Fork parent) {
        switch (child) {
            case Leaves leaves -> settle(leaves, leaves.count(), parent);
            case Fork fork -> {
                int depth = parent.depth() + 1;
                TrieCounts counts = fork.counts().plus(new TrieCounts(0, 1, 0, depth));
                parent.put(fork.path().get(depth - 1), write(fork, depth), fork.weight(), counts);
            }
        }
    }

    /** Settles the first {@code count} leaves below a fork, as a group for each child that they belong to. */
    void settle(Leaves leaves, int count, Fork parent) {
        int depth = parent.depth() + 1;
        int[] starts = leaves.starts(parent.depth(), count);
        List<NodeReference> tops = kind.groups(leaves, starts, depth);
        for (int group = 0; group < tops.size(); group++) {
            int from = starts[group];
            int to = starts[group + 1];
            write(leaves, from, to, depth);
            TrieCounts counts = new TrieCounts(to - from, 0, 1, 0);
            parent.put(leaves.nibble(from, depth - 1), tops.get(group), leaves.weight(from, to), counts);
        }
    }

    /** Settles the top piece of the trie, if there are leaves. */
    BuiltTrie settle(Subtrie whole) {
        return switch (whole) {
            case Leaves leaves
            when leaves.count() == 0 -> new BuiltTrie(kind.root(NodeReference.NONE), TrieCounts.NONE);
            case Leaves leaves -> {
                write(leaves, 0, leaves.count(), 0);
                NodeReference top = kind.group(leaves, 0, leaves.count(), 0);
                yield new BuiltTrie(kind.root(top), new TrieCounts(leaves.count(), 0, 1, 0));
            }
            case Fork fork ->
                new BuiltTrie(kind.root(write(fork, 0)), fork.counts().plus(new TrieCounts(0, 1, 0, 0)));
        };
    }

    private void write(Leaves leaves, int from, int to, int depth) {
        Nibbles prefix = Nibbles.prefix(leaves.key(from), depth);
        sink.accept(PieceKey.group(trie, prefix), leaves.group(from, to, depth));
    }

    private NodeReference write(Fork fork, int depth) {
        Branch branch = fork.branch(depth);
        sink.accept(PieceKey.branch(trie, fork.path().part(0, depth)), branch.bytes());
        return kind.branch(branch);
    }
}

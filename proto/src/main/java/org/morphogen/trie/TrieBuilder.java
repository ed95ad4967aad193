package org.morphogen.trie;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;

/**
 * Builds the pieces of one trie in one pass over its leaves, in ascending order of their keys. Memory holds the forks
 * above the newest leaf and no more leaves than fit into the groups below one fork. Not thread-safe.
 *
 * <p>Several threads can share the work on one trie. Cut it at prefixes, so that each part has all leaves that begin with
 * some prefix. Each thread builds parts with a builder of its own, which ends with {@link #part}. One more builder takes
 * the parts in ascending order and gives the same pieces as if it had seen all leaves.
 */
public final class TrieBuilder {
    /** The most that a group weighs unless a snapshot says otherwise. */
    public static final int DEFAULT_LIMIT = 3072;

    private static final int HEAVIEST_LEAF = Bytes32.LENGTH + StoredValue.MAX_BYTES;

    private final PieceWriter writer;
    private final int limit;
    /** The forks above the newest leaf, the lowest first. More than the limit lies below each. */
    private final Deque<Fork> forks = new ArrayDeque<>();
    /** The newest leaves. Groups below the lowest fork wait here, since many are hashed faster together. */
    private final Leaves newest = new Leaves();
    /**
     * Number of the newest leaves that are whole groups. The others are below one child, and fit into a group so far.
     */
    private int grouped;

    private final byte[] lastKey = new byte[Bytes32.LENGTH];
    private boolean begun;
    /** The next key must share fewer nibbles with the last one. */
    private int free = Nibbles.IN_KEY;

    /**
     * Creates a builder.
     *
     * @param kind hashes the pieces; builders on the same thread can share it
     * @param limit the most that a group weighs, no less than a leaf can
     */
    public TrieBuilder(TrieKind kind, TrieId trie, int limit, PieceSink sink) {
        this(new PieceWriter(kind, trie, sink), limit);
    }

    TrieBuilder(PieceWriter writer, int limit) {
        if (limit < HEAVIEST_LEAF) {
            throw new IllegalArgumentException("limit: must be at least " + HEAVIEST_LEAF + ", is " + limit);
        }
        this.writer = writer;
        this.limit = limit;
    }

    /**
     * Adds a leaf. Both arrays are copied.
     *
     * @param key the hashed key, 32 bytes, above all keys before
     * @param value the stored value
     */
    public void add(byte[] key, byte[] value) {
        add(key, 0, value, 0, value.length);
    }

    /** Adds a leaf whose key and value are parts of these arrays. */
    public void add(byte[] key, int keyAt, byte[] value, int valueAt, int valueBytes) {
        advance(key, keyAt);
        newest.add(key, keyAt, value, valueAt, valueBytes);
        while (newest.weight(grouped, newest.count()) > limit) {
            fork(lastKey);
        }
    }

    /** Adds one of these leaves. */
    void add(Leaves leaves, int leaf) {
        int start = leaves.start(leaf);
        add(leaves.keys(), leaf * Bytes32.LENGTH, leaves.values(), start, leaves.start(leaf + 1) - start);
    }

    /** Adds a part that another builder has made. Its leaves are above all keys before, and all that have its prefix. */
    public void add(Subtrie part) {
        switch (part) {
            case Leaves leaves -> {
                for (int leaf = 0; leaf < leaves.count(); leaf++) {
                    add(leaves, leaf);
                }
            }
            case Fork fork -> {
                byte[] key = fork.path().lowestKey();
                advance(key, 0);
                while (newest.count() > grouped) {
                    fork(key);
                }
                settleGroups();
                forks.push(fork);
                free = fork.depth();
            }
        }
    }

    /** Ends a part of a trie, to be added to another builder. This builder must not be used any more. */
    public Subtrie part() {
        if (forks.isEmpty()) {
            return newest;
        }
        leave(forks.getLast().depth());
        settleGroups();
        return forks.pop();
    }

    /** Ends the trie: settles its last pieces and returns its root. This builder must not be used any more. */
    public BuiltTrie finish() {
        return writer.settle(part());
    }

    /** Writes all that this builder still holds, some kilobytes. The builder can be used further. */
    public void save(DataOutput out) throws IOException {
        out.writeBoolean(begun);
        out.write(lastKey);
        out.writeInt(free);
        out.writeInt(grouped);
        out.writeInt(forks.size());
        for (Fork fork : forks) {
            fork.save(out);
        }
        newest.save(out);
    }

    /** Makes a new builder go on where one of the same trie and limit was at {@link #save}. */
    public void restore(DataInput in) throws IOException {
        begun = in.readBoolean();
        in.readFully(lastKey);
        free = in.readInt();
        grouped = in.readInt();
        for (int left = in.readInt(); left > 0; left--) {
            forks.addLast(Fork.restore(in));
        }
        newest.restore(in);
    }

    /** Settles all that the next key has no part in. */
    private void advance(byte[] key, int keyAt) {
        if (begun) {
            int shared = Nibbles.shared(lastKey, 0, key, keyAt, Nibbles.IN_KEY);
            if (shared >= free || Nibbles.at(key, keyAt, shared) < Nibbles.at(lastKey, 0, shared)) {
                throw FailureReason.REQUEST_INVALID.because("The leaves of a trie are not in ascending order of their"
                        + " hashed keys, or parts of it overlap.");
            }
            leave(shared);
        }
        System.arraycopy(key, keyAt, lastKey, 0, lastKey.length);
        begun = true;
        free = Nibbles.IN_KEY;
    }

    /** Settles all that lies below the first {@code shared} nibbles of the last key. */
    private void leave(int shared) {
        if (!forks.isEmpty() && shared <= forks.peek().depth()) {
            grouped = newest.count();
        }
        while (!forks.isEmpty() && forks.peek().depth() > shared) {
            settleGroups();
            Fork done = forks.pop();
            if (forks.isEmpty() || forks.peek().depth() < shared) {
                forks.push(new Fork(done.path().part(0, shared)));
            }
            writer.settle(done, forks.peek());
        }
    }

    /** Adds a fork where the first of the newest leaves turns away from the key, and groups those that turn there. */
    private void fork(byte[] key) {
        settleGroups();
        int depth = Nibbles.shared(newest.keys(), 0, key, 0, Nibbles.IN_KEY);
        while (grouped < newest.count() && newest.nibble(grouped, depth) != Nibbles.at(key, 0, depth)) {
            grouped++;
        }
        forks.push(new Fork(Nibbles.first(key, depth)));
    }

    private void settleGroups() {
        if (grouped > 0) {
            writer.settle(newest, grouped, forks.element());
            newest.removeFirst(grouped);
            grouped = 0;
        }
    }
}

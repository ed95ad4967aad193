package org.morphogen.trie;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;

/**
 * Writes the nodes of Merkle Patricia tries (yellow paper, appendix D) into memory of its own, one behind the other. A
 * node's items are written first, then its head in front of them. The hashes that nodes hold of their children come last,
 * all at once. Nothing is allocated for a node. Not thread-safe.
 */
final class NodeWriter {
    /** The longest head that a node has: a branch with 16 hashes takes 532 bytes. */
    private static final int HEAD_BYTES = 3;

    private static final int BRANCH_BYTES = HEAD_BYTES + Branch.CHILDREN * (1 + Bytes32.LENGTH) + 1;
    private static final int LEAF_BYTES = 2 * HEAD_BYTES + 2 + Bytes32.LENGTH + StoredValue.MAX_BYTES;
    /** Where the first node starts: behind what its parent holds of it. */
    private static final int FIRST = 1 + Bytes32.LENGTH;

    private static final int EMPTY_STRING = 0x80;
    private static final int HASH_HEAD = EMPTY_STRING + Bytes32.LENGTH;

    private final PendingHashes pending = new PendingHashes();
    private byte[] memory = new byte[8 * BRANCH_BYTES];
    /** Where the next node starts. */
    private int top;
    /** The least height that a node above the newest one has: more than that of all hashed nodes below it. */
    private int height;

    private final byte[] value = new byte[StoredValue.MAX_BYTES];

    /** Returns the top node of these leaves, which share their first {@code depth} nibbles. */
    byte[] node(Leaves leaves, int from, int to, int depth) {
        begin();
        top = FIRST + BRANCH_BYTES;
        int end = writeItems(leaves, from, to, depth, FIRST + HEAD_BYTES);
        pending.write(memory);
        return finished(end);
    }

    /** Returns what the parent of some groups holds of their top nodes; see {@link TrieKind#groups}. */
    List<NodeReference> references(Leaves leaves, int[] starts, int depth) {
        begin();
        int[] ends = new int[starts.length - 1];
        top = ends.length * FIRST;
        for (int group = 0; group < ends.length; group++) {
            ends[group] = write(leaves, starts[group], starts[group + 1], depth, group * FIRST);
        }
        pending.write(memory);
        List<NodeReference> references = new ArrayList<>(ends.length);
        for (int group = 0; group < ends.length; group++) {
            references.add(written(group * FIRST, ends[group]));
        }
        return references;
    }

    /** Returns the node of a branch without the extension that may stand above it. */
    byte[] node(Branch branch) {
        return finished(writeItems(branch));
    }

    /** Returns the extension that leads to a node over these nibbles. */
    byte[] extension(Nibbles nibbles, NodeReference node) {
        return finished(writeItems(nibbles, node));
    }

    /** Returns what the parent of a branch holds of the branch's top node: the extension if it has one. */
    NodeReference reference(Branch branch) {
        begin();
        NodeReference node = reference(close(FIRST, writeItems(branch), 0));
        return branch.skipped().length() == 0 ? node : reference(close(FIRST, writeItems(branch.skipped(), node), 0));
    }

    /** Forgets what is left of a node that could not be finished, since its leaves had no valid values. */
    private void begin() {
        pending.clear();
        top = FIRST;
        height = 0;
    }

    private int writeItems(Branch branch) {
        int at = FIRST + HEAD_BYTES;
        for (NodeReference child : branch.children()) {
            at = write(child, at);
        }
        return writeEmpty(at, 1);
    }

    private int writeItems(Nibbles nibbles, NodeReference node) {
        byte[] key = nibbles.lowestKey();
        return write(node, writePath(key, 0, 0, nibbles.length(), false, FIRST + HEAD_BYTES));
    }

    /** Writes what the parent of these leaves' top node holds of it, and returns where that ends. */
    private int write(Leaves leaves, int from, int to, int depth, int at) {
        int node = top;
        top += to - from == 1 ? LEAF_BYTES : BRANCH_BYTES;
        if (top > memory.length) {
            memory = Arrays.copyOf(memory, 2 * top);
        }
        int end = writeItems(leaves, from, to, depth, node + HEAD_BYTES);
        if (to - from == 1) {
            top = end;
        }
        return close(node, end, at);
    }

    /** Writes the items of these leaves' top node, without its head, and returns where they end. */
    private int writeItems(Leaves leaves, int from, int to, int depth, int at) {
        if (to - from == 1) {
            height = 0;
            return writeLeaf(leaves, from, depth, at);
        }
        int shared = leaves.shared(from, to - 1);
        if (shared > depth) {
            int next = writePath(leaves.keys(), from * Bytes32.LENGTH, depth, shared, false, at);
            return write(leaves, from, to, shared, next);
        }
        int next = at;
        int nibble = 0;
        int highest = 0;
        for (int first = from; first < to; nibble++) {
            int taken = leaves.nibble(first, depth);
            next = writeEmpty(next, taken - nibble);
            int end = leaves.endOf(taken, depth, first + 1, to);
            next = write(leaves, first, end, depth + 1, next);
            highest = Math.max(highest, height);
            nibble = taken;
            first = end;
        }
        height = highest;
        return writeEmpty(next, Branch.CHILDREN + 1 - nibble);
    }

    private int writeLeaf(Leaves leaves, int leaf, int depth, int at) {
        int next = writePath(leaves.keys(), leaf * Bytes32.LENGTH, depth, Nibbles.IN_KEY, true, at);
        if (!StoredValue.isAccount(leaves.values(), leaves.start(leaf))) {
            return Rlp.writeString(
                    leaves.values(), leaves.start(leaf), leaves.start(leaf + 1) - leaves.start(leaf), memory, next);
        }
        int bytes = StoredValue.writeTrieValue(leaves.values(), leaves.start(leaf), leaves.start(leaf + 1), value, 0);
        return Rlp.writeString(value, 0, bytes, memory, next);
    }

    /** Writes nibbles {@code from} up to {@code to} of a key, with the flags that tell leaves and odd numbers. */
    private int writePath(byte[] key, int keyAt, int from, int to, boolean isLeaf, int at) {
        int odd = (to - from) % 2;
        int first = from + odd;
        int pairs = (to - first) / 2;
        int next = at;
        // The byte with the flags is below 0x80, so alone it is a string without a head.
        if (pairs > 0) {
            memory[next++] = (byte) (EMPTY_STRING + 1 + pairs);
        }
        memory[next++] = (byte) ((isLeaf ? 0x20 : 0) + (odd == 1 ? 0x10 + Nibbles.at(key, keyAt, from) : 0));
        if (first % 2 == 0) {
            System.arraycopy(key, keyAt + first / 2, memory, next, pairs);
        } else {
            for (int i = 0; i < pairs; i++) {
                int nibble = first + 2 * i;
                memory[next + i] = (byte) (Nibbles.at(key, keyAt, nibble) << 4 | Nibbles.at(key, keyAt, nibble + 1));
            }
        }
        return next + pairs;
    }

    private int write(NodeReference child, int at) {
        if (child.isNone()) {
            return writeEmpty(at, 1);
        }
        if (child.isNode()) {
            return child.write(memory, at);
        }
        memory[at] = (byte) HASH_HEAD;
        return child.write(memory, at + 1);
    }

    private int writeEmpty(int at, int items) {
        Arrays.fill(memory, at, at + items, (byte) EMPTY_STRING);
        return at + items;
    }

    /**
     * Writes what the parent of a node holds of it: its hash, or, if it takes under 32 bytes, the node itself. Returns where
     * that ends. The hash itself is written by {@link PendingHashes}.
     */
    private int close(int node, int end, int at) {
        int start = writeHead(node + HEAD_BYTES, end);
        int bytes = end - start;
        if (bytes < Bytes32.LENGTH) {
            System.arraycopy(memory, start, memory, at, bytes);
            return at + bytes;
        }
        pending.add(start, end, at + 1, height++);
        memory[at] = (byte) HASH_HEAD;
        return at + 1 + Bytes32.LENGTH;
    }

    /** Writes the head of a node in front of its items, and returns where the node starts. */
    private int writeHead(int items, int end) {
        int start = items - (Rlp.listBytes(end - items) - (end - items));
        Rlp.writeListHead(end - items, memory, start);
        return start;
    }

    /** Returns the first node, whose items end there. */
    private byte[] finished(int end) {
        return Arrays.copyOfRange(memory, writeHead(FIRST + HEAD_BYTES, end), end);
    }

    /** Returns what the parent of the first node holds of it, which was written in front of it, up to {@code end}. */
    private NodeReference reference(int end) {
        pending.write(memory);
        return written(0, end);
    }

    private NodeReference written(int at, int end) {
        boolean isHash = end - at == 1 + Bytes32.LENGTH;
        return NodeReference.read(memory, isHash ? at + 1 : at, end);
    }
}

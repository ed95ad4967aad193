package org.morphogen.trie;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.morphogen.hash.Keccak256;
import org.morphogen.hash.ManyKeccak256;

/**
 * Nodes of a trie that lie in one array, and whose hashes are still to be written into their parents there. Nodes of the
 * same height do not need each other's hashes. So once a thread has hashed many nodes, it hashes several at a time, if the
 * JVM was started with the Vector API. Not thread-safe.
 */
final class PendingHashes {
    /** Below this number of hashes, compiling the code for several at a time takes longer than it saves. */
    private static final int FEW = 1 << 17;

    /** Earlier versions of Java have another Vector API, and applications use this class too. */
    private static final boolean HAS_VECTORS = Runtime.version().feature() >= 25
            && ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent();

    private final Keccak256 keccak = new Keccak256();
    /** The class of this hasher is loaded only where the JVM has vectors. */
    private Optional<ManyKeccak256> several = Optional.empty();

    private long written;
    private final List<Nodes> byHeight = new ArrayList<>();
    /** The number of heights that have nodes. */
    private int heights;

    /**
     * Adds a node. Nodes are added after those whose hashes they have.
     *
     * @param start where the node starts
     * @param end where it ends
     * @param hashAt where its hash goes
     * @param height more than that of all nodes whose hashes it has
     */
    void add(int start, int end, int hashAt, int height) {
        while (byHeight.size() <= height) {
            byHeight.add(new Nodes());
        }
        byHeight.get(height).add(start, end, hashAt);
        heights = Math.max(heights, height + 1);
    }

    /** Writes the hashes of all nodes that were added, and forgets these. */
    void write(byte[] memory) {
        for (int height = 0; height < heights; height++) {
            write(byHeight.get(height), memory);
        }
        clear();
        if (HAS_VECTORS && several.isEmpty() && written >= FEW && ManyKeccak256.isWorthwhile()) {
            several = Optional.of(new ManyKeccak256());
        }
    }

    private void write(Nodes nodes, byte[] memory) {
        if (several.isPresent() && nodes.count > 1) {
            several.get().hash(memory, nodes.parts, nodes.hashes, nodes.count);
        } else {
            for (int node = 0; node < nodes.count; node++) {
                int start = nodes.parts[2 * node];
                keccak.hash(memory, start, nodes.parts[2 * node + 1] - start, memory, nodes.hashes[node]);
            }
        }
        written += nodes.count;
    }

    /** Forgets all nodes that were added. */
    void clear() {
        for (int height = 0; height < heights; height++) {
            byHeight.get(height).count = 0;
        }
        heights = 0;
    }

    /** The nodes of one height, in the form that {@link ManyKeccak256#hash} takes. */
    private static final class Nodes {
        private int[] hashes = new int[Branch.CHILDREN];
        private int[] parts = new int[2 * hashes.length];
        private int count;

        void add(int start, int end, int hashAt) {
            if (count == hashes.length) {
                hashes = Arrays.copyOf(hashes, 2 * count);
                parts = Arrays.copyOf(parts, 2 * hashes.length);
            }
            parts[2 * count] = start;
            parts[2 * count + 1] = end;
            hashes[count] = hashAt;
            count++;
        }
    }
}

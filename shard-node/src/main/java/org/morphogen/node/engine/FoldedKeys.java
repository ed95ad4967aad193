package org.morphogen.node.engine;

import java.util.Arrays;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfNodes;

/**
 * The keys of a batch that are not the first of their fold. They have no sum of their own: their selection bits are XORed
 * into those of that first key. Reused for many scans. Not thread-safe.
 */
public final class FoldedKeys {
    private final SelectionBits own = new SelectionBits(1, DpfDomain.LEAF_BYTES);
    private DpfKey[] keys = new DpfKey[1];
    private DpfNodes[] nodes = new DpfNodes[1];
    private int[] firstKeys = new int[1];
    private int count;

    /** Adds a key with its DPF tree nodes to the fold whose first key has this number in the batch. */
    public void add(int firstKey, DpfKey key, DpfNodes ofSegments) {
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, 2 * count);
            nodes = Arrays.copyOf(nodes, 2 * count);
            firstKeys = Arrays.copyOf(firstKeys, 2 * count);
        }
        keys[count] = key;
        nodes[count] = ofSegments;
        firstKeys[count++] = firstKey;
    }

    /**
     * XORs these keys' bits into the batch's. Rows that can be folded are so wide that a segment's bits are computed at once.
     *
     * @param node the segment's node in the DPF tree
     */
    public void xorInto(SelectionBits selection, long node, KeyExpander expander) {
        if (count == 0) {
            return;
        }
        own.reshape(count, selection.strideBytes());
        expander.expand(keys, nodes, node, own);
        for (int key = 0; key < count; key++) {
            selection.xor(firstKeys[key], own, key);
        }
    }

    void clear() {
        Arrays.fill(keys, 0, count, null);
        Arrays.fill(nodes, 0, count, null);
        count = 0;
    }
}

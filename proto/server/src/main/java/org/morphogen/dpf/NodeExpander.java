package org.morphogen.dpf;

/**
 * Expands the nodes of one level of a DPF key's tree to those of the next. Not thread-safe; allocates nothing once its
 * target has grown.
 */
final class NodeExpander {
    /**
     * Number of tree nodes in one call of AES: enough for its full speed, and few enough that all data stays in the
     * first cache.
     */
    private static final int BLOCK_NODES = 512;

    private final ExpansionSteps passes;
    private final FixedKeyAes left = FixedKeyAes.forLeftChildren();
    private final FixedKeyAes right = FixedKeyAes.forRightChildren();
    private final byte[] leftHashes = new byte[BLOCK_NODES * DpfNodes.NODE_BYTES];
    private final byte[] rightHashes = new byte[BLOCK_NODES * DpfNodes.NODE_BYTES];

    NodeExpander(ExpansionSteps passes) {
        this.passes = passes;
    }

    /** Writes both children of {@code count} tree nodes from {@code firstParent} on into {@code children}. */
    void expand(DpfKey key, DpfNodes parents, long firstParent, int count, DpfNodes children) {
        DpfKey.Correction correction = key.correction(parents.level());
        children.reset(parents.level() + 1, 2 * firstParent, 2 * count);
        int firstSlot = parents.slot(firstParent);
        for (int done = 0; done < count; done += BLOCK_NODES) {
            int nodes = Math.min(BLOCK_NODES, count - done);
            int slot = firstSlot + done;
            int bytes = nodes * DpfNodes.NODE_BYTES;
            left.encrypt(parents.seeds, slot * DpfNodes.NODE_BYTES, bytes, leftHashes, 0);
            right.encrypt(parents.seeds, slot * DpfNodes.NODE_BYTES, bytes, rightHashes, 0);
            passes.children(correction, parents, slot, nodes, leftHashes, rightHashes, 0, children, 2 * done);
        }
    }

    /**
     * Expands the same number of tree nodes for each of many keys. Key k's nodes start at slot {@code k * countOfEach}
     * in {@code parents}, and its children at twice that slot in {@code children}.
     */
    void expandEach(DpfKey[] keys, int firstKey, int keyCount, DpfNodes parents, int countOfEach, DpfNodes children) {
        int count = keyCount * countOfEach;
        children.reset(parents.level() + 1, 0, 2 * count);
        int keysPerBlock = Math.max(1, BLOCK_NODES / countOfEach);
        for (int done = 0; done < keyCount; done += keysPerBlock) {
            int some = Math.min(keysPerBlock, keyCount - done);
            int bytes = some * countOfEach * DpfNodes.NODE_BYTES;
            int from = done * countOfEach * DpfNodes.NODE_BYTES;
            left.encrypt(parents.seeds, from, bytes, leftHashes, 0);
            right.encrypt(parents.seeds, from, bytes, rightHashes, 0);
            for (int key = 0; key < some; key++) {
                int slot = (done + key) * countOfEach;
                passes.children(
                        keys[firstKey + done + key].correction(parents.level()),
                        parents,
                        slot,
                        countOfEach,
                        leftHashes,
                        rightHashes,
                        key * countOfEach * DpfNodes.NODE_BYTES,
                        children,
                        2 * slot);
            }
        }
    }
}

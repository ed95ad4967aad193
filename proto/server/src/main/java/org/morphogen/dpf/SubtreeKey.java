package org.morphogen.dpf;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The data for expanding the subtree below one node of a DPF key's tree, as plain bytes, for engines that expand keys
 * outside Java. It consists of blocks of 16 bytes with little-endian words:
 *
 * <pre>
 * 0      the node's seed; all of its bits are used
 * 1      its control bit in the lowest bit, else zeros
 * 2, 3   correction of the left and of the right child one level below, each with the correction of the control bit in
 *        its lowest bit, which is otherwise unused
 * ...    the same for each level, down to the leaves
 * last   correction of the value
 * </pre>
 *
 * These bytes are as secret as the key and must not leave the process.
 */
public final class SubtreeKey {
    private static final int HEAD_BLOCKS = 2;
    private static final int BLOCKS_PER_LEVEL = 2;

    private SubtreeKey() {}

    /** Returns the length in bytes of a subtree key whose node is {@code height} levels above the leaves. */
    public static int bytes(int height) {
        return (HEAD_BLOCKS + BLOCKS_PER_LEVEL * height + 1) * AesBlock.BYTES;
    }

    /**
     * Writes the subtree key of one tree node at offset {@code at}.
     *
     * @param nodes nodes expanded from the key
     * @param node the node above the subtree, one of {@code nodes}
     * @param into needs room for {@link #bytes} of the key's depth minus the nodes' level
     */
    public static void write(DpfKey key, DpfNodes nodes, long node, ByteBuffer into, int at) {
        if (nodes.level() > key.depth()) {
            throw new IllegalArgumentException("node: is not one of the nodes that are known");
        }
        ByteBuffer bytes = into.slice(at, bytes(key.depth() - nodes.level())).order(ByteOrder.LITTLE_ENDIAN);
        putHead(nodes, node, bytes);
        for (int level = nodes.level(); level < key.depth(); level++) {
            DpfKey.Correction correction = key.correction(level);
            put(bytes, correction.lowLeft(), correction.seed().high());
            put(bytes, correction.lowRight(), correction.seed().high());
        }
        put(bytes, key.valueCorrection().low(), key.valueCorrection().high());
    }

    /**
     * Appends the same to a little-endian buffer. All nodes of a level have the same corrections, so those stay in {@code nodes}
     * for the next call.
     */
    public static void writeCached(DpfKey key, DpfNodes nodes, long node, ByteBuffer into) {
        byte[] kept = nodes.subtreeKey;
        if (kept.length == 0) {
            kept = new byte[bytes(key.depth() - nodes.level())];
            write(key, nodes, node, ByteBuffer.wrap(kept), 0);
            nodes.subtreeKey = kept;
        }
        putHead(nodes, node, into);
        into.put(kept, HEAD_BLOCKS * AesBlock.BYTES, kept.length - HEAD_BLOCKS * AesBlock.BYTES);
    }

    private static void putHead(DpfNodes nodes, long node, ByteBuffer into) {
        if (node < nodes.first() || node >= nodes.first() + nodes.count()) {
            throw new IllegalArgumentException("node: is not one of the nodes that are known");
        }
        int slot = nodes.slot(node);
        AesBlock seed = seed(nodes, slot);
        put(into, seed.low(), seed.high());
        put(into, nodes.controlMasks[slot * DpfNodes.NODE_WORDS] & 1, 0);
    }

    /**
     * Returns a tree node's seed. {@link DpfNodes} stores it after the map sigma, which turned (low, high) into (high,
     * high ^ low).
     */
    private static AesBlock seed(DpfNodes nodes, int slot) {
        AesBlock sigma = AesBlock.read(nodes.seeds, slot * DpfNodes.NODE_BYTES);
        return new AesBlock(sigma.high() ^ sigma.low(), sigma.low());
    }

    private static void put(ByteBuffer bytes, long low, long high) {
        bytes.putLong(low).putLong(high);
    }
}

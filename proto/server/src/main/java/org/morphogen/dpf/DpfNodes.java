package org.morphogen.dpf;

/**
 * A buffer of consecutive nodes of one level of a DPF key's tree, filled by {@link DpfEvaluator#expand}. It grows as
 * needed and can be reused. The nodes are as secret as the key; only their position is public. Not thread-safe, but
 * many threads may read the same nodes while no thread expands into them.
 */
public final class DpfNodes {
    /** Number of bytes that a tree node has in {@link #seeds}. */
    static final int NODE_BYTES = AesBlock.BYTES;

    /**
     * Number of 8-byte words in a tree node's seed. It is also the number of bytes that a node has in
     * {@link #controlMasks}.
     */
    static final int NODE_WORDS = 2;

    private static final int SPARE_MASKS = 8;
    private static final byte[] NONE = {};

    /**
     * The seed of each node after the linear map sigma, ready for AES. The seed's lowest bit is cleared, except for the
     * root.
     */
    byte[] seeds = new byte[0];
    /**
     * The control bit of each node as two bytes, one for each word of its seed: -1 if the bit is 1, else 0. Unused
     * bytes at the end let vectors be loaded and stored beyond the last node.
     */
    byte[] controlMasks = new byte[0];

    /** What {@link SubtreeKey#writeCached} has kept for these nodes; empty before that. */
    volatile byte[] subtreeKey = NONE;

    private int level;
    /**
     * Index, within the tree level, of the node in slot 0 of the arrays. The requested nodes start one slot later if
     * the first is a right child.
     */
    private long slotZero;

    private long first;
    private int count;

    /** Creates an empty buffer. */
    public DpfNodes() {}

    /** Returns the tree level of the nodes; 0 is the root's. */
    public int level() {
        return level;
    }

    /** Returns the first node's index in its tree level. */
    public long first() {
        return first;
    }

    public int count() {
        return count;
    }

    /** Returns the position in the arrays of the node that has this index in the tree level. */
    int slot(long node) {
        return (int) (node - slotZero);
    }

    /**
     * Makes room for {@code slots} nodes, of which the first has the index {@code newSlotZero}. The previous content is
     * lost.
     */
    void reset(int newLevel, long newSlotZero, int slots) {
        if (seeds.length < slots * NODE_BYTES) {
            // Allocate both arrays before either is replaced, in case memory runs out in between.
            byte[] newMasks = new byte[slots * NODE_WORDS + SPARE_MASKS];
            seeds = new byte[slots * NODE_BYTES];
            controlMasks = newMasks;
        }
        if (subtreeKey.length > 0) {
            subtreeKey = NONE;
        }
        level = newLevel;
        slotZero = newSlotZero;
        setRange(newSlotZero, slots);
    }

    /** Sets which of the stored nodes the caller requested. */
    void setRange(long newFirst, int newCount) {
        first = newFirst;
        count = newCount;
    }

    /** Replaces the content by the root of the key's tree. */
    void resetToRoot(DpfKey key) {
        reset(0, 0, 1);
        key.rootSeed().sigma().write(seeds, 0);
        controlMasks[0] = (byte) -key.party();
        controlMasks[1] = controlMasks[0];
    }

    /** Replaces the content by a copy of some tree nodes of another buffer. */
    void copyFrom(DpfNodes other, long newFirst, int newCount) {
        reset(other.level, newFirst, newCount);
        int slot = other.slot(newFirst);
        put(0, other, slot, newCount);
    }

    /** Copies tree nodes from the slots of another buffer to slots of this one. */
    void put(int toSlot, DpfNodes other, int slot, int nodes) {
        System.arraycopy(other.seeds, slot * NODE_BYTES, seeds, toSlot * NODE_BYTES, nodes * NODE_BYTES);
        System.arraycopy(other.controlMasks, slot * NODE_WORDS, controlMasks, toSlot * NODE_WORDS, nodes * NODE_WORDS);
    }
}

package org.morphogen.dpf;

import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * Expands the levels of a DPF key's tree with vector instructions; a vector has two lanes for each node. Nodes that do
 * not fill a vector go to {@link ScalarExpansionSteps}. Overwrites the control masks of a few nodes behind the requested ones.
 * The class loads only with the module jdk.incubator.vector.
 */
record VectorExpansionSteps() implements ExpansionSteps {
    // The vector species (lane type and vector length) are constants, since the JVM compiles vector code well only for
    // a species that it knows.
    private static final VectorSpecies<Long> LANES = LongVector.SPECIES_PREFERRED;
    private static final VectorSpecies<Byte> BYTES = ByteVector.SPECIES_PREFERRED;
    /**
     * Vector species of the control masks, one byte for each lane of a vector of seeds. With vectors of 32 bytes the
     * upper half is unused.
     */
    private static final VectorSpecies<Byte> MASKS = ByteVector.SPECIES_64;

    private static final int LEAST_LANES = 4;
    private static final int NODES = LANES.length() / DpfNodes.NODE_WORDS;

    private static final LongVector FIRST_CHILDREN_LOW = childLanes(0, 0);
    private static final LongVector FIRST_CHILDREN_HIGH = childLanes(0, 1);
    private static final LongVector LAST_CHILDREN_LOW = childLanes(NODES, 0);
    private static final LongVector LAST_CHILDREN_HIGH = childLanes(NODES, 1);
    /**
     * A mask for the low words of seeds: the bits that sigma XORs into the high lanes, which are all but the control
     * bit.
     */
    private static final LongVector SEED_BITS = alternating(0, ~1L);

    private static final ExpansionSteps REST = new ScalarExpansionSteps();

    /**
     * Returns whether vector instructions are useful on this machine. With one node for each vector, scalar code is as
     * fast. Vectors with more lanes than {@link #MASKS} are not supported.
     */
    static boolean areWorthwhile() {
        return LANES.length() >= LEAST_LANES && LANES.length() <= MASKS.length();
    }

    @Override
    public void children(
            DpfKey.Correction correction,
            DpfNodes parents,
            int slot,
            int count,
            byte[] lefts,
            byte[] rights,
            int hashAt,
            DpfNodes children,
            int childSlot) {
        int whole = count - count % NODES;
        if (whole > 0) {
            wholeVectors(correction, parents, slot, whole, lefts, rights, hashAt, children, childSlot);
        }
        if (whole < count) {
            int hashed = hashAt + whole * DpfNodes.NODE_BYTES;
            REST.children(
                    correction,
                    parents,
                    slot + whole,
                    count - whole,
                    lefts,
                    rights,
                    hashed,
                    children,
                    childSlot + 2 * whole);
        }
    }

    /**
     * Computes the children of nodes that fill whole vectors. This method has no vector parameters: when the JVM
     * compiles it without inlining it, the caller would have to allocate them as objects.
     */
    private static void wholeVectors(
            DpfKey.Correction correction,
            DpfNodes parents,
            int slot,
            int count,
            byte[] lefts,
            byte[] rights,
            int hashAt,
            DpfNodes children,
            int childSlot) {
        LongVector leftCorrection =
                alternating(correction.lowLeft(), correction.seed().high());
        LongVector rightCorrection =
                alternating(correction.lowRight(), correction.seed().high());
        byte[] seeds = parents.seeds;
        byte[] masks = parents.controlMasks;
        byte[] childSeeds = children.seeds;
        byte[] childMasks = children.controlMasks;
        for (int i = 0; i < count; i += NODES) {
            LongVector mask = loadMasks(masks, slot + i);
            LongVector seed = load(seeds, DpfNodes.NODE_BYTES * (slot + i));
            int hash = hashAt + DpfNodes.NODE_BYTES * i;
            LongVector left = load(lefts, hash)
                    .lanewise(VectorOperators.XOR, seed)
                    .lanewise(VectorOperators.XOR, leftCorrection.and(mask));
            LongVector right = load(rights, hash)
                    .lanewise(VectorOperators.XOR, seed)
                    .lanewise(VectorOperators.XOR, rightCorrection.and(mask));
            int to = childSlot + 2 * i;
            LongVector low = FIRST_CHILDREN_LOW.selectFrom(left, right);
            LongVector high = FIRST_CHILDREN_HIGH.selectFrom(left, right);
            store(low, high, childSeeds, childMasks, to);
            LongVector lastLow = LAST_CHILDREN_LOW.selectFrom(left, right);
            LongVector lastHigh = LAST_CHILDREN_HIGH.selectFrom(left, right);
            store(lastLow, lastHigh, childSeeds, childMasks, to + NODES);
        }
    }

    /**
     * Separates corrected hashes into control bits and seeds, and stores the control masks and sigma of the seeds.
     * {@code low} and {@code high} have the hash's word in both lanes of a node.
     */
    private static void store(LongVector low, LongVector high, byte[] seeds, byte[] masks, int slot) {
        ByteVector controls = (ByteVector) low.and(1).neg().castShape(MASKS, 0);
        controls.intoArray(masks, DpfNodes.NODE_WORDS * slot);
        high.lanewise(VectorOperators.XOR, low.and(SEED_BITS))
                .reinterpretAsBytes()
                .intoArray(seeds, DpfNodes.NODE_BYTES * slot);
    }

    @Override
    public void leaves(
            AesBlock valueCorrection,
            DpfNodes nodes,
            int slot,
            int count,
            byte[] hashes,
            int hashAt,
            byte[] out,
            int outAt) {
        int whole = count - count % NODES;
        LongVector correction = alternating(valueCorrection.low(), valueCorrection.high());
        byte[] seeds = nodes.seeds;
        byte[] masks = nodes.controlMasks;
        for (int i = 0; i < whole; i += NODES) {
            LongVector mask = loadMasks(masks, slot + i);
            load(hashes, hashAt + DpfNodes.NODE_BYTES * i)
                    .lanewise(VectorOperators.XOR, load(seeds, DpfNodes.NODE_BYTES * (slot + i)))
                    .lanewise(VectorOperators.XOR, correction.and(mask))
                    .reinterpretAsBytes()
                    .intoArray(out, outAt + DpfNodes.NODE_BYTES * i);
        }
        if (whole < count) {
            int done = whole * DpfNodes.NODE_BYTES;
            REST.leaves(valueCorrection, nodes, slot + whole, count - whole, hashes, hashAt + done, out, outAt + done);
        }
    }

    private static LongVector loadMasks(byte[] masks, int slot) {
        return (LongVector)
                ByteVector.fromArray(MASKS, masks, DpfNodes.NODE_WORDS * slot).castShape(LANES, 0);
    }

    private static LongVector load(byte[] from, int at) {
        return ByteVector.fromArray(BYTES, from, at).reinterpretAsLongs();
    }

    private static LongVector alternating(long low, long high) {
        VectorMask<Long> highLanes =
                VectorMask.fromLong(LANES, 0xAAAA_AAAA_AAAA_AAAAL >>> (Long.SIZE - LANES.length()));
        return LongVector.broadcast(LANES, low).blend(high, highLanes);
    }

    /**
     * Returns a shuffle of left and right hashes that selects one word of each child's hash, twice. It starts at child
     * {@code first}; child c belongs to parent c / 2, and is the left one if c is even.
     */
    private static LongVector childLanes(int first, int word) {
        long[] lanes = new long[LANES.length()];
        for (int lane = 0; lane < lanes.length; lane++) {
            int child = first + lane / DpfNodes.NODE_WORDS;
            int side = child % 2;
            lanes[lane] = side * (long) lanes.length + (long) DpfNodes.NODE_WORDS * (child / 2) + word;
        }
        return LongVector.fromArray(LANES, lanes, 0);
    }
}

package org.morphogen.dpf;

/**
 * The steps that expand a level of a DPF key's tree, except AES: feed-forward, corrections, control bits. Stateless.
 *
 * <p>Control bits are secret. They are used as masks, and neither a branch nor an address depends on them.
 */
sealed interface ExpansionSteps permits ScalarExpansionSteps, VectorExpansionSteps {
    /** The Java version whose vector API this library is compiled for; earlier ones differ. */
    int VECTORS_SINCE = 25;

    /**
     * Computes the children of some nodes of one key's tree. This may overwrite control masks behind the last child, so
     * compute children in ascending order.
     *
     * @param correction correction word of the parents' level
     * @param slot slot of the first parent
     * @param count number of parents
     * @param lefts AES of the parents' seeds under the left key, from {@code hashAt} on
     * @param rights AES of the parents' seeds under the right key, from {@code hashAt} on
     * @param childSlot slot of the first left child
     */
    void children(
            DpfKey.Correction correction,
            DpfNodes parents,
            int slot,
            int count,
            byte[] lefts,
            byte[] rights,
            int hashAt,
            DpfNodes children,
            int childSlot);

    /**
     * Converts nodes of the last level of one key's tree to leaves of selection bits.
     *
     * @param hashes AES of the nodes' seeds under the value key, from {@code hashAt} on
     * @param out receives {@code count} leaves from {@code outAt} on; may be {@code hashes} if the offsets are equal
     */
    void leaves(
            AesBlock valueCorrection,
            DpfNodes nodes,
            int slot,
            int count,
            byte[] hashes,
            int hashAt,
            byte[] out,
            int outAt);

    /**
     * Returns the fastest implementation for this JVM. The one with vector instructions needs wide vectors, Java 25, and
     * the module jdk.incubator.vector in the boot layer, which clients may lack.
     */
    static ExpansionSteps best() {
        return Runtime.version().feature() >= VECTORS_SINCE
                        && ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent()
                        && VectorExpansionSteps.areWorthwhile()
                ? new VectorExpansionSteps()
                : new ScalarExpansionSteps();
    }
}

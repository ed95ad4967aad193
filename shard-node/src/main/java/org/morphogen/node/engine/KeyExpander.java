package org.morphogen.node.engine;

import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfNodes;

/**
 * Expands keys to selection bits. All implementations compute the same bits, in a time that does not depend on the keys.
 * Has buffers of its own. Not thread-safe.
 */
public interface KeyExpander {
    /**
     * Writes the selection bits of all rows below one node of the keys' trees.
     *
     * @param keys keys of the same depth, at least as many as {@code into} has
     * @param nodes for each key, nodes of one level, among them {@code node}
     * @param node index in that level
     * @param into has room for the leaves below the node
     */
    void expand(DpfKey[] keys, DpfNodes[] nodes, long node, SelectionBits into);

    /**
     * Creates the fastest key expander for this machine. The one in C needs a processor with AES instructions. There
     * the JDK is as fast only if the processor has AVX-512 as well; otherwise it encrypts one block at a time.
     */
    static KeyExpander create() {
        return NativeLibrary.HERE.expansions().stream()
                .findFirst()
                .<KeyExpander>map(NativeKeyExpander::new)
                .orElseGet(KeyExpander::inJava);
    }

    /** Creates a key expander that runs on any machine. */
    static KeyExpander inJava() {
        DpfEvaluator evaluator = new DpfEvaluator();
        return (keys, nodes, node, into) ->
                evaluator.leavesBelow(keys, nodes, into.keys(), node, 1, into.bits(), into.strideBytes());
    }
}

package org.morphogen.node.engine;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.dpf.SubtreeKey;

/** Expands keys by calling the C code in {@code src/main/c/expand.c}. */
final class NativeKeyExpander implements KeyExpander {
    private final Code code;
    private ByteBuffer subtrees = ByteBuffer.allocate(0);
    private byte[] bits = new byte[0];
    // These segments give the C code access to the arrays. They are created again only when their array is, so that an
    // expansion allocates nothing.
    private MemorySegment subtreesSegment = MemorySegment.ofArray(subtrees.array());
    private MemorySegment bitsSegment = MemorySegment.ofArray(bits);

    /**
     * The C function, and which instructions it shall use.
     *
     * @param aesBlocks how many blocks one AES instruction encrypts: 1, 2 or 4
     */
    record Code(MethodHandle expand, int aesBlocks) {}

    NativeKeyExpander(Code code) {
        this.code = code;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // compares the arrays' identity
    public void expand(DpfKey[] keys, DpfNodes[] nodes, long node, SelectionBits into) {
        int height = keys[0].depth() - nodes[0].level();
        if (height < 0 || (long) DpfDomain.LEAF_BYTES << height > into.strideBytes()) {
            throw new IllegalArgumentException("into: has no room for the leaves");
        }
        if (bits != into.bits()) {
            bits = into.bits();
            bitsSegment = MemorySegment.ofArray(bits);
        }
        writeSubtrees(keys, nodes, node, into.keys(), height);
        try {
            long stride = into.strideBytes();
            code.expand().invokeExact(subtreesSegment, into.keys(), height, bitsSegment, stride, code.aesBlocks());
        } catch (Throwable e) {
            throw new IllegalStateException("the native expansion failed", e);
        }
    }

    private void writeSubtrees(DpfKey[] keys, DpfNodes[] nodes, long node, int count, int height) {
        int keyBytes = SubtreeKey.bytes(height);
        if (subtrees.capacity() < count * keyBytes) {
            subtrees = ByteBuffer.allocate(count * keyBytes);
            subtreesSegment = MemorySegment.ofArray(subtrees.array());
        }
        for (int key = 0; key < count; key++) {
            if (keys[key].depth() - nodes[key].level() != height) {
                throw new IllegalArgumentException("nodes: keys differ in depth, or nodes in level");
            }
            SubtreeKey.write(keys[key], nodes[key], node, subtrees, key * keyBytes);
        }
    }
}

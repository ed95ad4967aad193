package org.morphogen.trie;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;

/**
 * A piece of a trie where the leaves under a prefix are many: the first node below the prefix that has several children.
 *
 * @param weight what all leaves under the prefix weigh together
 * @param skipped the nibbles that all these leaves share beyond the prefix
 * @param children 16 references, {@link NodeReference#NONE} where no key goes on with that nibble
 */
public record Branch(long weight, Nibbles skipped, List<NodeReference> children) {
    /** Number of bytes of every branch. */
    public static final int BYTES = 532;
    /** Number of children, one for each nibble. */
    static final int CHILDREN = 16;
    /** More shared nibbles than this cannot be found by trying out keys: it would take 2^76 hashes. */
    private static final int MAX_SKIPPED = 18;

    private static final int FIRST_CHILD = 20;
    private static final int SKIPPED_BYTES = MAX_SKIPPED / 2;
    private static final int LIST = 0xc0;

    public Branch {
        children = List.copyOf(children);
        if (skipped.length() > MAX_SKIPPED) {
            throw FailureReason.REQUEST_INVALID.because("Keys of leaves share " + skipped.length()
                    + " nibbles below a branch, which is implausible for hashes. Check that the leaves' keys"
                    + " are hashes.");
        }
    }

    /** Returns the branch as a piece. */
    public byte[] bytes() {
        byte[] bytes = new byte[BYTES];
        int nodes = 0;
        for (int i = 0; i < CHILDREN; i++) {
            children.get(i).write(bytes, FIRST_CHILD + i * Bytes32.LENGTH);
            nodes |= children.get(i).isNode() ? 1 << i : 0;
        }
        ByteBuffer.wrap(bytes).putLong(weight).putShort((short) nodes).put((byte) skipped.length());
        skipped.write(bytes, FIRST_CHILD - SKIPPED_BYTES);
        return bytes;
    }

    /** Reads a piece, or returns empty for bytes that are no branch. */
    public static Optional<Branch> read(byte[] bytes) {
        if (bytes.length != BYTES) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        long weight = fields.getLong();
        int nodes = fields.getShort();
        int skipped = fields.get();
        if (skipped < 0 || skipped > MAX_SKIPPED) {
            return Optional.empty();
        }
        List<NodeReference> children = new ArrayList<>(CHILDREN);
        for (int i = 0; i < CHILDREN; i++) {
            children.add(child(bytes, FIRST_CHILD + i * Bytes32.LENGTH, (nodes >> i & 1) == 1));
        }
        byte[] path = new byte[SKIPPED_BYTES];
        fields.get(path);
        Branch branch = new Branch(weight, Nibbles.first(path, skipped), children);
        return Optional.of(branch).filter(read -> Arrays.equals(read.bytes(), bytes));
    }

    private static NodeReference child(byte[] bytes, int at, boolean isNode) {
        if (isNode) {
            int length = Math.clamp(1 + (bytes[at] & 0xff) - LIST, 1, Bytes32.LENGTH - 1);
            return NodeReference.read(bytes, at, at + length);
        }
        for (int i = 0; i < Bytes32.LENGTH; i++) {
            if (bytes[at + i] != 0) {
                return NodeReference.read(bytes, at, at + Bytes32.LENGTH);
            }
        }
        return NodeReference.NONE;
    }
}

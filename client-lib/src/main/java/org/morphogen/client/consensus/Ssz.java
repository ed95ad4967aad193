package org.morphogen.client.consensus;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

/** The parts of SSZ's hash_tree_root that light-client messages need. */
final class Ssz {
    private Ssz() {}

    static Bytes32 hash(Bytes32 left, Bytes32 right) {
        MessageDigest digest = Sha256.digest();
        digest.update(left.bytes());
        return Bytes32.of(digest.digest(right.bytes()));
    }

    /** Returns the root of a container's fields or a vector's elements. */
    static Bytes32 root(List<Bytes32> leaves) {
        List<Bytes32> level = new ArrayList<>(leaves);
        while (Integer.bitCount(level.size()) != 1) {
            level.add(Bytes32.ZERO);
        }
        for (int size = level.size() / 2; size > 0; size /= 2) {
            for (int i = 0; i < size; i++) {
                level.set(i, hash(level.get(2 * i), level.get(2 * i + 1)));
            }
        }
        return level.getFirst();
    }

    /** Returns the root of a vector of bytes. */
    static Bytes32 packed(byte[] bytes) {
        List<Bytes32> chunks = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += Bytes32.LENGTH) {
            chunks.add(Bytes32.of(Arrays.copyOfRange(bytes, at, at + Bytes32.LENGTH)));
        }
        return root(chunks);
    }

    /** Returns the root of an unsigned integer of up to 256 bits. */
    static Bytes32 uint(BigInteger number) {
        byte[] littleEndian = new byte[Bytes32.LENGTH];
        for (int i = 0; i < littleEndian.length; i++) {
            littleEndian[i] = number.shiftRight(Byte.SIZE * i).byteValue();
        }
        return Bytes32.of(littleEndian);
    }

    /**
     * Returns whether a branch proves the leaf at a generalized index. A branch that was upgraded to a later fork's
     * depth begins with zeros.
     */
    static boolean proves(List<Bytes32> branch, Bytes32 leaf, int index, Bytes32 root) {
        int depth = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(index);
        int padding = branch.size() - depth;
        if (padding < 0 || !isZero(branch.subList(0, padding))) {
            return false;
        }
        Bytes32 node = leaf;
        for (int level = 0; level < depth; level++) {
            Bytes32 sibling = branch.get(padding + level);
            node = (index >> level & 1) == 1 ? hash(sibling, node) : hash(node, sibling);
        }
        return node.equals(root);
    }

    static boolean isZero(List<Bytes32> branch) {
        return branch.stream().allMatch(Bytes32.ZERO::equals);
    }
}

package org.morphogen.bintree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.Blake3;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.proof.ProofVerifier;

/** Verifies proofs of the binary tree. It knows nothing of pieces. */
public final class TreeProof {
    private static final int HASHES_BYTES = 2 * Bytes32.LENGTH;

    private final Iterator<byte[]> nodes;
    private final Map<Prefix, Bytes32> values = new HashMap<>();

    private TreeProof(List<byte[]> nodes) {
        this.nodes = nodes.iterator();
    }

    /**
     * Returns each key's value, which is zero if it is absent. Fails with PROOF_INVALID, whatever is wrong.
     *
     * @param nodes exactly the nodes on the keys' paths, each before its children and left before right
     */
    public static List<Bytes32> verify(Bytes32 root, List<Prefix> keys, List<byte[]> nodes) {
        TreeProof proof = new TreeProof(nodes);
        proof.follow(root, 0, root.equals(Bytes32.ZERO) ? List.of() : keys);
        require(!proof.nodes.hasNext());
        return keys.stream()
                .map(key -> proof.values.getOrDefault(key, Bytes32.ZERO))
                .toList();
    }

    private void follow(Bytes32 hash, int start, List<Prefix> keys) {
        if (keys.isEmpty()) {
            return;
        }
        require(nodes.hasNext());
        byte[] node = nodes.next();
        require(Bytes32.of(Blake3.hash(node)).equals(hash) && node.length > HASHES_BYTES + 2);
        if (node[0] == Node.LEAF) {
            int valueAt = node.length - Bytes32.LENGTH;
            Prefix key = Prefix.of(Arrays.copyOfRange(node, 1, valueAt));
            if (keys.contains(key)) {
                values.put(key, Bytes32.read(node, valueAt));
            }
            return;
        }
        int count = Short.toUnsignedInt(ByteBuffer.wrap(node).getShort(1));
        int hashesAt = node.length - HASHES_BYTES;
        require(node[0] == Node.BRANCH && hashesAt == 3 + Math.ceilDiv(count, Byte.SIZE));
        int fork = start + count;
        byte[] head = Arrays.copyOf(node, hashesAt);
        List<Prefix> passing = keys.stream()
                .filter(key -> fork < 4 * key.nibbles() && Arrays.equals(Node.head(key, start, fork), head))
                .toList();
        for (int side = 0; side < 2; side++) {
            int wanted = side;
            follow(
                    Bytes32.read(node, hashesAt + side * Bytes32.LENGTH),
                    fork + 1,
                    passing.stream().filter(key -> key.bit(fork) == wanted).toList());
        }
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw ProofVerifier.invalid();
        }
    }
}

package org.morphogen.runtime.ethereum;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;

/** Computes the Merkle Patricia trie root of a block's transactions, receipts or withdrawals. */
public final class ListTrie {
    private static final int RADIX = 16;
    private static final byte[] NOTHING = Rlp.string(new byte[0]);

    /** A trie entry. The key is RLP(list index), written as hex nibbles. No key is a prefix of another. */
    @SuppressWarnings("ArrayRecordComponent") // Safe: equals() is never called on this record.
    private record Leaf(String key, byte[] value) {}

    private ListTrie() {}

    public static Bytes32 root(List<byte[]> values) {
        List<Leaf> leaves = IntStream.range(0, values.size())
                .mapToObj(i -> new Leaf(
                        HexFormat.of()
                                .formatHex(Rlp.number(BigInteger.valueOf(i).toByteArray())),
                        values.get(i)))
                .toList();
        return Keccak256.of(leaves.isEmpty() ? NOTHING : node(leaves, 0));
    }

    private static byte[] node(List<Leaf> leaves, int depth) {
        String key = leaves.getFirst().key();
        if (leaves.size() == 1) {
            return Rlp.list(
                    path(key.substring(depth), true),
                    Rlp.string(leaves.getFirst().value()));
        }
        int fork = IntStream.range(depth, key.length())
                .filter(at -> leaves.stream().anyMatch(leaf -> leaf.key().charAt(at) != key.charAt(at)))
                .findFirst()
                .orElseThrow();
        byte[][] children = new byte[RADIX + 1][];
        Arrays.fill(children, NOTHING);
        leaves.stream()
                .collect(
                        Collectors.groupingBy(leaf -> Character.digit(leaf.key().charAt(fork), RADIX)))
                .forEach((digit, below) -> children[digit] = reference(node(below, fork + 1)));
        byte[] branch = Rlp.list(children);
        return fork == depth ? branch : Rlp.list(path(key.substring(depth, fork), false), reference(branch));
    }

    private static byte[] reference(byte[] node) {
        return node.length < Bytes32.LENGTH
                ? node
                : Rlp.string(Keccak256.of(node).bytes());
    }

    private static byte[] path(String digits, boolean isLeaf) {
        String flags = digits.length() % 2 == 0 ? (isLeaf ? "20" : "00") : (isLeaf ? "3" : "1");
        return Rlp.string(HexFormat.of().parseHex(flags + digits));
    }
}

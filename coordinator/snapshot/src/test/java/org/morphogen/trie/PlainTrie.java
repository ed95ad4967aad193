package org.morphogen.trie;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.morphogen.hash.Bytes32;

/**
 * Computes a Merkle Patricia trie from all its leaves in the plainest way (yellow paper, appendices B and D), and the
 * proofs that geth gives. Shares no code with what it checks.
 */
final class PlainTrie {
    private static final HexFormat HEX = HexFormat.of();

    private final SortedMap<String, byte[]> leaves;

    /** Creates a trie of these values by key; keys are 64 hex digits, values are the trie's own. */
    PlainTrie(SortedMap<String, byte[]> leaves) {
        this.leaves = leaves;
    }

    Bytes32 root() {
        return Bytes32.of(keccak(leaves.isEmpty() ? string(new byte[0]) : node(List.copyOf(leaves.keySet()), 0)));
    }

    /** Returns a key's value in hex, or empty if it has none. */
    Optional<String> value(String key) {
        return Optional.ofNullable(leaves.get(key)).map(HEX::formatHex);
    }

    /** Returns the nodes from the root to a key, without those that stand within their parent. */
    List<String> proof(String key) {
        List<String> proof = new ArrayList<>();
        List<String> below = List.copyOf(leaves.keySet());
        int depth = 0;
        while (!below.isEmpty()) {
            byte[] node = node(below, depth);
            if (node.length >= 32 || depth == 0) {
                proof.add(HEX.formatHex(node));
            }
            int shared = shared(below);
            if (below.size() == 1 || !key.startsWith(below.getFirst().substring(0, shared))) {
                break;
            }
            if (shared > depth) {
                depth = shared;
                continue;
            }
            depth++;
            String next = key.substring(0, depth);
            below = below.stream().filter(leaf -> leaf.startsWith(next)).toList();
        }
        return proof;
    }

    /** Returns the node for these sorted keys, which share their first {@code depth} digits. */
    private byte[] node(List<String> keys, int depth) {
        String first = keys.getFirst();
        if (keys.size() == 1) {
            return list(List.of(path(first.substring(depth), 2), string(Objects.requireNonNull(leaves.get(first)))));
        }
        int shared = shared(keys);
        if (shared > depth) {
            return list(List.of(path(first.substring(depth, shared), 0), reference(node(keys, shared))));
        }
        List<byte[]> items = new ArrayList<>();
        for (int digit = 0; digit < 16; digit++) {
            String child = first.substring(0, depth) + Integer.toHexString(digit);
            List<String> below =
                    keys.stream().filter(key -> key.startsWith(child)).toList();
            items.add(below.isEmpty() ? string(new byte[0]) : reference(node(below, depth + 1)));
        }
        items.add(string(new byte[0]));
        return list(items);
    }

    private static int shared(List<String> sorted) {
        int shared = 0;
        while (shared < 64
                && sorted.getFirst().charAt(shared) == sorted.getLast().charAt(shared)) {
            shared++;
        }
        return shared;
    }

    private static byte[] reference(byte[] node) {
        return node.length < 32 ? node : string(keccak(node));
    }

    private static byte[] path(String digits, int flag) {
        return string(HEX.parseHex(digits.length() % 2 == 0 ? flag + "0" + digits : (flag + 1) + digits));
    }

    private static byte[] string(byte[] bytes) {
        return bytes.length == 1 && bytes[0] >= 0 ? bytes : item(0x80, bytes);
    }

    private static byte[] list(List<byte[]> items) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        items.forEach(body::writeBytes);
        return item(0xc0, body.toByteArray());
    }

    /** Returns an item of less than 64 KiB. */
    private static byte[] item(int kind, byte[] body) {
        ByteArrayOutputStream item = new ByteArrayOutputStream();
        if (body.length < 56) {
            item.write(kind + body.length);
        } else if (body.length < 256) {
            item.write(kind + 56);
            item.write(body.length);
        } else {
            item.write(kind + 57);
            item.write(body.length >> 8);
            item.write(body.length);
        }
        item.writeBytes(body);
        return item.toByteArray();
    }

    private static byte[] keccak(byte[] bytes) {
        KeccakDigest digest = new KeccakDigest(256);
        digest.update(bytes, 0, bytes.length);
        byte[] hash = new byte[32];
        digest.doFinal(hash, 0);
        return hash;
    }
}

package org.morphogen.bench.building;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.state.StateEntryKind;
import org.morphogen.coordinator.building.state.StateSource;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * How many nodes of which length a state's tries have. Hashing as many bytes as often is the least work that building the
 * tries can take. Not thread-safe.
 */
final class NodeLengths {
    private static final int MAX_BYTES = 1 << 10;
    private static final int HASHES_PER_TASK = 1 << 12;
    private static final int NIBBLES = 64;
    private static final int CHILD_BYTES = 1 + Bytes32.LENGTH;
    /** Bytes that an account's stored value leaves out for each usual hash. */
    private static final int LEFT_OUT = Bytes32.LENGTH;

    private final long[] nodes = new long[MAX_BYTES];
    private long accounts;
    private long slots;
    private long keyAndValueBytes;

    /** The newest trie's leaves: the first 16 nibbles of each key, and the length of the value. */
    private long[] keys = new long[1 << 10];

    private int[] valueBytes = new int[1 << 10];
    private int leaves;
    private byte[] trie = new byte[0];

    /** Reads a whole state. */
    static NodeLengths of(StateSource source) throws IOException {
        NodeLengths lengths = new NodeLengths();
        Records batch = new Records();
        for (Optional<StateEntryKind> kind = source.read(batch); kind.isPresent(); kind = source.read(batch)) {
            if (kind.get() != StateEntryKind.CODE) {
                lengths.add(batch, kind.get());
            }
            batch.clear();
        }
        lengths.endTrie();
        return lengths;
    }

    private void add(Records batch, StateEntryKind kind) {
        boolean isSlot = kind == StateEntryKind.SLOT;
        for (int entry = 0; entry < batch.count(); entry++) {
            byte[] key = batch.key(entry);
            byte[] of = isSlot ? Arrays.copyOf(key, Bytes32.LENGTH) : trie;
            if (isSlot && !Arrays.equals(of, trie)) {
                endTrie();
                trie = of;
            }
            int value = batch.contentBytes(entry);
            keyAndValueBytes += Bytes32.LENGTH + value;
            accounts += isSlot ? 0 : 1;
            slots += isSlot ? 1 : 0;
            addLeaf(key, isSlot ? Bytes32.LENGTH : 0, isSlot ? value : wholeAccount(batch.content(entry)));
        }
    }

    private static int wholeAccount(byte[] stored) {
        int leftOut = stored[stored.length - 1] == (byte) 0x80 ? 1 : 0;
        return stored.length + LEFT_OUT * (1 + leftOut) + 1;
    }

    private void addLeaf(byte[] key, int at, int value) {
        if (leaves == keys.length) {
            keys = Arrays.copyOf(keys, 2 * leaves);
            valueBytes = Arrays.copyOf(valueBytes, 2 * leaves);
        }
        keys[leaves] = ByteBuffer.wrap(key).getLong(at);
        valueBytes[leaves++] = value;
    }

    private void endTrie() {
        if (leaves > 0) {
            count(0, leaves, 0);
        }
        leaves = 0;
    }

    /** Counts the nodes of some leaves below their first {@code depth} nibbles; returns what the parent has of them. */
    private int count(int from, int to, int depth) {
        if (to - from == 1) {
            return close(pathBytes(NIBBLES - depth) + stringBytes(valueBytes[from]));
        }
        int shared = Long.numberOfLeadingZeros(keys[from] ^ keys[to - 1]) / 4;
        int items = 1;
        int first = from;
        for (int nibble = 0; nibble < 16; nibble++) {
            int end = first;
            while (end < to && (keys[end] >>> (60 - 4 * shared) & 0xf) == nibble) {
                end++;
            }
            items += first == end ? 1 : count(first, end, shared + 1);
            first = end;
        }
        int branch = close(items);
        return shared == depth ? branch : close(pathBytes(shared - depth) + branch);
    }

    private static int pathBytes(int nibbles) {
        return stringBytes(1 + nibbles / 2);
    }

    private static int stringBytes(int content) {
        return content == 1 ? 1 : content + (content > 55 ? 2 : 1);
    }

    private int close(int items) {
        int bytes = items + (items > 255 ? 3 : items > 55 ? 2 : 1);
        if (bytes < Bytes32.LENGTH) {
            return bytes;
        }
        nodes[bytes]++;
        return CHILD_BYTES;
    }

    /** Hashes as many nodes of each length as the state has, and nothing else. */
    void hashAll(BuildWorkers workers) {
        int tasks = Arrays.stream(nodes)
                .mapToInt(count -> (int) Math.ceilDiv(count, HASHES_PER_TASK))
                .sum();
        int[] lengths = new int[tasks];
        int next = 0;
        for (int bytes = 0; bytes < MAX_BYTES; bytes++) {
            int end = next + (int) Math.ceilDiv(nodes[bytes], HASHES_PER_TASK);
            Arrays.fill(lengths, next, end, bytes);
            next = end;
        }
        AtomicInteger sum = new AtomicInteger();
        workers.forEach(tasks, task -> {
            Keccak256 keccak = new Keccak256();
            byte[] node = new byte[MAX_BYTES];
            int bytes = lengths[task];
            long count = task + 1 < tasks && lengths[task + 1] == bytes
                    ? HASHES_PER_TASK
                    : (nodes[bytes] - 1) % HASHES_PER_TASK + 1;
            for (long i = 0; i < count; i++) {
                keccak.hash(node, 0, bytes, node, 0);
            }
            sum.addAndGet(node[0]);
        });
    }

    /** Returns the number of nodes that have a hash. */
    long nodes() {
        return Arrays.stream(nodes).sum();
    }

    long accounts() {
        return accounts;
    }

    long slots() {
        return slots;
    }

    /** Returns the bytes that the leaves' keys and stored values take, and nothing else. */
    long keyAndValueBytes() {
        return keyAndValueBytes;
    }
}

package org.morphogen.trie;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * Leaves of one trie in ascending order of their keys. They are packed in two arrays, since hundreds of millions pass
 * through here when a trie is built. Not thread-safe.
 */
public final class Leaves implements Subtrie {
    private static final int KEY_BYTES = Bytes32.LENGTH;

    private byte[] keys = new byte[4 * KEY_BYTES];
    private byte[] values = new byte[4 * KEY_BYTES];
    /** Where each leaf's value ends; the next one's starts there. */
    private int[] ends = new int[4];

    private int count;

    public int count() {
        return count;
    }

    /** Returns what all leaves weigh: for each, 32 and the bytes of its stored value. */
    @Override
    public long weight() {
        return weight(0, count);
    }

    long weight(int from, int to) {
        return (long) KEY_BYTES * (to - from) + start(to) - start(from);
    }

    public Bytes32 key(int leaf) {
        return Bytes32.read(keys, leaf * KEY_BYTES);
    }

    /** Returns a leaf's stored value. */
    public byte[] value(int leaf) {
        return Arrays.copyOfRange(values, start(leaf), ends[leaf]);
    }

    /** Returns the array with all stored values; a leaf's lies from {@link #start} to the next leaf's. */
    byte[] values() {
        return values;
    }

    int start(int leaf) {
        return leaf == 0 ? 0 : ends[leaf - 1];
    }

    /** Returns the array with all keys, 32 bytes each. */
    byte[] keys() {
        return keys;
    }

    int nibble(int leaf, int depth) {
        return Nibbles.at(keys, leaf * KEY_BYTES, depth);
    }

    /** Returns how many nibbles the keys of two leaves share. */
    int shared(int one, int other) {
        return Nibbles.shared(keys, one * KEY_BYTES, keys, other * KEY_BYTES, Nibbles.IN_KEY);
    }

    /** Returns the leaf after the last one, from {@code from} up to {@code to}, whose key has this nibble there. */
    int endOf(int nibble, int depth, int from, int to) {
        int end = from;
        while (end < to && nibble(end, depth) == nibble) {
            end++;
        }
        return end;
    }

    /** Returns the first leaf with each nibble that the leaves up to {@code to} have at this depth, and then {@code to}. */
    int[] starts(int depth, int to) {
        int[] starts = new int[Branch.CHILDREN + 1];
        int found = 0;
        for (; starts[found] < to; found++) {
            starts[found + 1] = endOf(nibble(starts[found], depth), depth, starts[found], to);
        }
        return Arrays.copyOf(starts, found + 1);
    }

    /** Returns the place of the leaf with this key, or empty if there is none. */
    Optional<Integer> find(Bytes32 key) {
        byte[] sought = key.bytes();
        for (int leaf = 0; leaf < count; leaf++) {
            if (compare(leaf, sought) == 0) {
                return Optional.of(leaf);
            }
        }
        return Optional.empty();
    }

    /** Compares a leaf's key with another key, as unsigned bytes. */
    int compare(int leaf, byte[] key) {
        return Arrays.compareUnsigned(keys, leaf * KEY_BYTES, (leaf + 1) * KEY_BYTES, key, 0, KEY_BYTES);
    }

    /** Adds a leaf, whose key must be above those that are there. */
    void add(byte[] key, byte[] value) {
        add(key, 0, value, 0, value.length);
    }

    /** Adds a leaf whose key and value are parts of these arrays. */
    void add(byte[] key, int keyAt, byte[] value, int valueAt, int valueBytes) {
        if (valueBytes == 0 || valueBytes > StoredValue.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "stored value: must be 1 to " + StoredValue.MAX_BYTES + " bytes, are " + valueBytes);
        }
        int start = start(count);
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
            keys = Arrays.copyOf(keys, 2 * keys.length);
        }
        if (start + valueBytes > values.length) {
            values = Arrays.copyOf(values, 2 * values.length + valueBytes);
        }
        System.arraycopy(key, keyAt, keys, count * KEY_BYTES, KEY_BYTES);
        System.arraycopy(value, valueAt, values, start, valueBytes);
        ends[count] = start + valueBytes;
        count++;
    }

    void save(DataOutput out) throws IOException {
        out.writeInt(count);
        for (int leaf = 0; leaf < count; leaf++) {
            out.write(keys, leaf * KEY_BYTES, KEY_BYTES);
            out.writeByte(ends[leaf] - start(leaf));
            out.write(value(leaf));
        }
    }

    /** Adds the leaves that {@link #save} has written. */
    void restore(DataInput in) throws IOException {
        byte[] key = new byte[KEY_BYTES];
        for (int left = in.readInt(); left > 0; left--) {
            in.readFully(key);
            byte[] value = new byte[in.readUnsignedByte()];
            in.readFully(value);
            add(key, value);
        }
    }

    void removeFirst(int leaves) {
        int start = start(leaves);
        System.arraycopy(values, start, values, 0, start(count) - start);
        System.arraycopy(keys, leaves * KEY_BYTES, keys, 0, (count - leaves) * KEY_BYTES);
        for (int i = leaves; i < count; i++) {
            ends[i - leaves] = ends[i] - start;
        }
        count -= leaves;
    }

    /** Returns some of the leaves as a group whose prefix has {@code depth} nibbles. */
    byte[] group(int from, int to, int depth) {
        int known = depth / 2;
        byte[] group = new byte[(int) weight(from, to) - (to - from) * known];
        int at = 0;
        for (int leaf = from; leaf < to; leaf++) {
            System.arraycopy(keys, leaf * KEY_BYTES + known, group, at, KEY_BYTES - known);
            at += KEY_BYTES - known;
            int valueBytes = ends[leaf] - start(leaf);
            System.arraycopy(values, start(leaf), group, at, valueBytes);
            at += valueBytes;
        }
        return group;
    }

    /** Returns the leaves of a group with this prefix, or empty for bytes that are no such group. */
    public static Optional<Leaves> ofGroup(Nibbles prefix, byte[] group) {
        Leaves leaves = new Leaves();
        byte[] key = prefix.lowestKey();
        int known = prefix.length() / 2;
        int at = 0;
        while (at < group.length) {
            int value = Math.min(at + KEY_BYTES - known, group.length);
            System.arraycopy(group, at, key, known, value - at);
            Optional<byte[]> stored = StoredValue.read(group, value);
            if (stored.isEmpty() || !prefix.begin(key) || !leaves.areBelow(key)) {
                return Optional.empty();
            }
            leaves.add(key, stored.get());
            at = value + stored.get().length;
        }
        return leaves.count == 0 ? Optional.empty() : Optional.of(leaves);
    }

    private boolean areBelow(byte[] key) {
        return count == 0 || compare(count - 1, key) < 0;
    }
}

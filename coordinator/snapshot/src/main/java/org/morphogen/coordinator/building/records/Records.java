package org.morphogen.coordinator.building.records;

import java.util.Arrays;

/**
 * Records, each a key and a content, in a fixed order. They are packed in two arrays, since billions pass through here
 * when a snapshot is built. Not thread-safe.
 */
public final class Records {
    private static final int FIRST_BYTES = 1 << 10;
    private static final int FIRST_RECORDS = 16;

    byte[] keys = new byte[FIRST_BYTES];
    byte[] contents = new byte[FIRST_BYTES];
    /** Where each record's key ends in {@link #keys}; the next one's starts there. */
    int[] keyEnds = new int[FIRST_RECORDS];

    int[] contentEnds = new int[FIRST_RECORDS];
    int count;

    /** Creates an empty list. */
    public Records() {}

    /** Creates an empty list with the given initial capacity. */
    public Records(int records, int keyBytes, int contentBytes) {
        reserve(records, keyBytes, contentBytes);
    }

    /** Returns an empty list with as much room as this one has. */
    public Records emptyLikeThis() {
        return new Records(keyEnds.length, keys.length, contents.length);
    }

    public int count() {
        return count;
    }

    /** Returns the number of bytes that all keys and contents take. */
    public long bytes() {
        return (long) keyAt(count) + contentAt(count);
    }

    /** Removes all records; their memory is used for the next ones. */
    public void clear() {
        count = 0;
    }

    /** Adds a record with copies of both arrays. */
    public void add(byte[] key, byte[] content) {
        add(key, 0, key.length, content, 0, content.length);
    }

    /** Adds a record with copies of these bytes. */
    public void add(byte[] key, int keyAt, int keyBytes, byte[] content, int contentAt, int contentBytes) {
        int keyStart = keyAt(count);
        int contentStart = contentAt(count);
        reserve(count + 1, keyStart + keyBytes, contentStart + contentBytes);
        System.arraycopy(key, keyAt, keys, keyStart, keyBytes);
        System.arraycopy(content, contentAt, contents, contentStart, contentBytes);
        keyEnds[count] = keyStart + keyBytes;
        contentEnds[count] = contentStart + contentBytes;
        count++;
    }

    /** Adds copies of some records of another list, from {@code first} up to {@code end}. */
    public void addAll(Records others, int first, int end) {
        int keyShift = keyAt(count) - others.keyAt(first);
        int contentShift = contentAt(count) - others.contentAt(first);
        reserve(count + end - first, others.keyAt(end) + keyShift, others.contentAt(end) + contentShift);
        System.arraycopy(others.keys, others.keyAt(first), keys, keyAt(count), others.keyAt(end) - others.keyAt(first));
        System.arraycopy(
                others.contents,
                others.contentAt(first),
                contents,
                contentAt(count),
                others.contentAt(end) - others.contentAt(first));
        for (int i = first; i < end; i++) {
            keyEnds[count] = others.keyEnds[i] + keyShift;
            contentEnds[count] = others.contentEnds[i] + contentShift;
            count++;
        }
    }

    /** Makes room for the given numbers of records and bytes. */
    void reserve(int records, int keyBytes, int contentBytes) {
        if (records > keyEnds.length) {
            keyEnds = Arrays.copyOf(keyEnds, Math.max(records, 2 * keyEnds.length));
            contentEnds = Arrays.copyOf(contentEnds, keyEnds.length);
        }
        keys = keyBytes > keys.length ? Arrays.copyOf(keys, grown(keyBytes, keys.length)) : keys;
        contents = contentBytes > contents.length
                ? Arrays.copyOf(contents, grown(contentBytes, contents.length))
                : contents;
    }

    private static int grown(int needed, int now) {
        return (int) Math.min(Integer.MAX_VALUE - 1024, Math.max(needed, 2L * now));
    }

    /** Returns the array with all keys. The next change of the list may replace it. */
    public byte[] keys() {
        return keys;
    }

    /** Returns where a record's key starts in {@link #keys}. Record {@link #count} starts where the last one ends. */
    public int keyAt(int record) {
        return record == 0 ? 0 : keyEnds[record - 1];
    }

    /** Returns the length of a record's key. */
    public int keyBytes(int record) {
        return keyEnds[record] - keyAt(record);
    }

    /** Returns a copy of a record's key. */
    public byte[] key(int record) {
        return Arrays.copyOfRange(keys, keyAt(record), keyEnds[record]);
    }

    /** Returns the array with all contents. The next change of the list may replace it. */
    public byte[] contents() {
        return contents;
    }

    /** Returns where a record's content starts in {@link #contents}. */
    public int contentAt(int record) {
        return record == 0 ? 0 : contentEnds[record - 1];
    }

    /** Returns the length of a record's content. */
    public int contentBytes(int record) {
        return contentEnds[record] - contentAt(record);
    }

    /** Returns a copy of a record's content. */
    public byte[] content(int record) {
        return Arrays.copyOfRange(contents, contentAt(record), contentEnds[record]);
    }

    /** Compares the keys of two records as unsigned bytes. */
    public int compareKeys(int one, int other) {
        return Arrays.compareUnsigned(keys, keyAt(one), keyEnds[one], keys, keyAt(other), keyEnds[other]);
    }
}

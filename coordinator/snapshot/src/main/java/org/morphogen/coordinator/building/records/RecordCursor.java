package org.morphogen.coordinator.building.records;

import java.util.Arrays;

/** Goes through the records of a file in their order. Not thread-safe. */
public final class RecordCursor {
    private final RecordFile file;
    private final Records block = new Records();
    private int nextBlock;
    private int at = -1;

    /** Creates a cursor before the first record. */
    public RecordCursor(RecordFile file) {
        this.file = file;
    }

    /** Moves to the next record; returns false after the last one. */
    public boolean advance() {
        at++;
        while (at == block.count()) {
            if (nextBlock == file.blocks()) {
                at--;
                return false;
            }
            file.read(nextBlock++, block);
            at = 0;
        }
        return true;
    }

    /** Returns a copy of the current record's key. */
    public byte[] key() {
        return block.key(at);
    }

    /** Returns a copy of the current record's content. */
    public byte[] content() {
        return block.content(at);
    }

    /** Adds the current record to a list. */
    public void addTo(Records records) {
        records.addAll(block, at, at + 1);
    }

    /** Compares the current record's key, as unsigned bytes, with the one where another cursor is. */
    int compareKey(RecordCursor other) {
        return Arrays.compareUnsigned(
                block.keys(),
                block.keyAt(at),
                block.keyAt(at + 1),
                other.block.keys(),
                other.block.keyAt(other.at),
                other.block.keyAt(other.at + 1));
    }

    /** Compares the first bytes of the current record's key with these, as unsigned bytes. */
    public int compareKeyStart(byte[] with) {
        int from = block.keyAt(at);
        int end = Math.min(from + with.length, block.keyAt(at + 1));
        return Arrays.compareUnsigned(block.keys(), from, end, with, 0, with.length);
    }
}

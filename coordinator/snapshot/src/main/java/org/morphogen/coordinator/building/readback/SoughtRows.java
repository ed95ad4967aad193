package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.records.SortedRecords;

/**
 * Reads those blocks of a way in which a key may be. The keys come in the order of their rows: each is prefixed with
 * its row number. Not thread-safe.
 */
final class SoughtRows {
    private final SortedRecords keys;
    private final WayRows rows;
    private boolean more;

    /**
     * Some neighbouring rows, and the keys that may be there.
     *
     * @param sought at least one key, as {@link #placed} has it
     */
    record Block(long firstRow, ByteBuffer rows, Records sought) {}

    SoughtRows(SortedRecords keys, WayRows rows) {
        this.keys = keys;
        this.rows = rows;
        this.more = keys.advance();
    }

    /** Returns the next block, or empty if there are no more keys. */
    Optional<Block> next() throws IOException {
        if (!more) {
            return Optional.empty();
        }
        int block = rows.blockOf(row(keys.key(), 0));
        Records sought = new Records();
        while (more && rows.blockOf(row(keys.key(), 0)) == block) {
            sought.add(keys.key(), keys.content());
            more = keys.advance();
        }
        return Optional.of(new Block(rows.firstRow(block), ByteBuffer.wrap(rows.read(block)), sought));
    }

    /** Returns a key prefixed with its row number. */
    static byte[] placed(long row, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(row)
                .put(key)
                .array();
    }

    /** Returns the row of a key. */
    static long row(Records placed, int record) {
        return row(placed.keys(), placed.keyAt(record));
    }

    private static long row(byte[] placed, int at) {
        return ByteBuffer.wrap(placed).getLong(at);
    }

    /** Returns a key without its row. */
    static byte[] key(Records placed, int record) {
        return Arrays.copyOfRange(placed.keys(), placed.keyAt(record) + Long.BYTES, placed.keyAt(record + 1));
    }
}

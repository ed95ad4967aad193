package org.morphogen.coordinator.following.delta;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.morphogen.addressing.TableAddressing;

/** Creates keys by number, and finds keys by their candidate rows. */
final class TestKeys {
    private static final int KEY_BYTES = 20;

    private final TableAddressing addressing;
    private int next;

    TestKeys(TableAddressing addressing) {
        this.addressing = addressing;
    }

    static byte[] key(long number) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putLong(KEY_BYTES - Long.BYTES, number)
                .array();
    }

    /** Returns a new key, greater than all returned before, with these candidate rows in ways 0, 1 and 2. */
    byte[] withRows(long... rows) {
        for (; ; next++) {
            byte[] key = key(next);
            if (Arrays.equals(addressing.rows(key), rows)) {
                next++;
                return key;
            }
        }
    }
}

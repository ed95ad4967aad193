package org.morphogen.bench.follow;

import java.util.Arrays;
import org.morphogen.hash.Bytes32;

/** Caches the trie keys of the first slots. All made contracts have the same slots, and hashing is most of an export's work. */
final class SlotKeys {
    private static final int MAX_CACHED = 1 << 23;

    private final int cached;
    private final byte[] keys;

    SlotKeys(int slots) {
        cached = Math.min(slots, MAX_CACHED);
        keys = new byte[cached * Bytes32.LENGTH];
        for (int slot = 0; slot < cached; slot++) {
            System.arraycopy(GeneratedState.slotKey(slot), 0, keys, slot * Bytes32.LENGTH, Bytes32.LENGTH);
        }
    }

    byte[] get(int slot) {
        return slot < cached
                ? Arrays.copyOfRange(keys, slot * Bytes32.LENGTH, (slot + 1) * Bytes32.LENGTH)
                : GeneratedState.slotKey(slot);
    }
}

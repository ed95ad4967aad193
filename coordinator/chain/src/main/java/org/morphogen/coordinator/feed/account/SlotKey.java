package org.morphogen.coordinator.feed.account;

import java.util.Comparator;
import org.morphogen.hash.Bytes32;

/** The address and the number of a storage slot; ordered by address, then slot, both as unsigned bytes. */
public record SlotKey(AccountAddress address, Bytes32 slot) implements Comparable<SlotKey> {
    private static final Comparator<SlotKey> ORDER =
            Comparator.comparing(SlotKey::address).thenComparing(SlotKey::slot, StorageWords.ORDER);

    @Override
    public int compareTo(SlotKey other) {
        return ORDER.compare(this, other);
    }
}

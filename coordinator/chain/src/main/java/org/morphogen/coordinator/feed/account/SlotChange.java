package org.morphogen.coordinator.feed.account;

import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * A storage slot that a block changed, or may have changed.
 *
 * @param after the word in the slot after the block, which is not zero and may be unchanged; empty if the slot is empty
 */
public record SlotChange(AccountAddress address, Bytes32 slot, Optional<Bytes32> after) {
    public SlotChange {
        if (after.filter(StorageWords::isZero).isPresent()) {
            throw new IllegalArgumentException("after: must be empty, not zero, for an empty slot");
        }
    }
}

package org.morphogen.coordinator.feed;

import java.util.List;

/** Which changes of a block the caller of a feed needs. */
public enum ChangeScope {
    /**
     * Changed accounts only. Storage slots are left out even if some are known, because callers would take these for
     * all changed slots.
     */
    ACCOUNTS,
    /**
     * Changed accounts and storage slots, including the slots that system calls wrote, and new code. Needs one more request
     * to the node for each block.
     */
    ACCOUNTS_AND_SLOTS;

    /** Returns the part of a block's changes that belongs to this scope. */
    BlockChanges select(BlockChanges all) {
        return switch (this) {
            case ACCOUNTS -> new BlockChanges(all.block(), all.parentHash(), all.accounts(), List.of(), all.credits());
            case ACCOUNTS_AND_SLOTS -> all;
        };
    }
}

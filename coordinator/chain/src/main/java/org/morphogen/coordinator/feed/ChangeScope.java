package org.morphogen.coordinator.feed;

import java.util.List;
import org.morphogen.coordinator.feed.block.BlockChanges;

/** Which changes of a block the caller of a feed needs. */
public enum ChangeScope {
    /**
     * Changed accounts only. Storage slots are left out even if some are known, because callers would take these for
     * all changed slots.
     */
    ACCOUNTS,
    /**
     * Changed accounts and storage slots, including the slots that system calls wrote, and new code. A traced block needs one
     * more request for them.
     */
    ACCOUNTS_AND_SLOTS,

    /**
     * The same, for a caller that computes each block's state root and then {@linkplain BlockFeed#confirm confirms} or
     * {@linkplain BlockFeed#reject rejects} it. Only for such a caller is a block traced just once, which may miss a change.
     */
    CHECKED_STATE;

    /** Returns the part of a block's changes that belongs to this scope. */
    public BlockChanges select(BlockChanges all) {
        return switch (this) {
            case ACCOUNTS ->
                new BlockChanges(
                        all.block(),
                        all.parentHash(),
                        all.accounts(),
                        List.of(),
                        all.credits(),
                        List.of(),
                        all.updates(),
                        all.raw());
            case ACCOUNTS_AND_SLOTS, CHECKED_STATE -> all;
        };
    }
}

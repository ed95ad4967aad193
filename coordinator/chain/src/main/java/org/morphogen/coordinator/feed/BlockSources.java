package org.morphogen.coordinator.feed;

import java.util.List;
import java.util.function.Consumer;
import org.morphogen.coordinator.feed.block.BlockChanges;

/**
 * Where a feed finds blocks beside the party's execution clients.
 *
 * @param near always asked first: what this process has
 * @param party asked before the execution clients while the feed is behind the chain: the party's other coordinators
 * @param otherParty asked last, when the execution clients fail
 * @param taken receives each block that an execution client has supplied with its storage slots, so that none is asked
 *     for it again; not before its state root is confirmed, if the caller checks that
 * @param repaired receives the right changes of each block of which a place in {@code near} has wrong ones
 * @param borrowed receives each confirmed block from the first that only the other party had, until the feed has caught up
 */
public record BlockSources(
        List<BlockSource> near,
        List<BlockSource> party,
        List<BlockSource> otherParty,
        Consumer<BlockChanges> taken,
        Consumer<BlockChanges> repaired,
        Consumer<BlockChanges> borrowed) {
    /** No sources other than the execution clients. */
    public static final BlockSources NONE = new BlockSources(List.of(), List.of(), List.of(), _ -> {});

    public BlockSources {
        near = List.copyOf(near);
        party = List.copyOf(party);
        otherParty = List.copyOf(otherParty);
    }

    /** Creates sources none of which can replace a block. */
    public BlockSources(
            List<BlockSource> near,
            List<BlockSource> party,
            List<BlockSource> otherParty,
            Consumer<BlockChanges> taken) {
        this(near, party, otherParty, taken, _ -> {}, _ -> {});
    }
}

package org.morphogen.coordinator.following.tries;

import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TrieManifest;

/**
 * The tries that hold the state of a chain.
 *
 * @param accounts the state trie
 * @param slots the storage tries of all contracts
 */
public record StateTries(TrieTables accounts, TrieTables slots) {
    /**
     * Returns the tries of a snapshot; empty if it has none. Fails with SNAPSHOT_INVALID unless there is one of accounts and
     * one of slots, because neither leads to a block's state root without the other.
     */
    public static Optional<StateTries> of(Manifest manifest) {
        List<TrieManifest> tries = manifest.tries();
        if (tries.isEmpty()) {
            return Optional.empty();
        }
        if (tries.size() != 2 || tries.getFirst().hasSlots() == tries.getLast().hasSlots()) {
            throw FailureReason.SNAPSHOT_INVALID.because(
                    "The manifest lists " + tries.size() + " tries, not one of accounts and one of slots.");
        }
        boolean slotsFirst = tries.getFirst().hasSlots();
        return Optional.of(new StateTries(
                TrieTables.of(manifest, slotsFirst ? tries.getLast() : tries.getFirst()),
                TrieTables.of(manifest, slotsFirst ? tries.getFirst() : tries.getLast())));
    }
}

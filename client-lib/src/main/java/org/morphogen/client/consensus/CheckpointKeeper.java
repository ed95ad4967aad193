package org.morphogen.client.consensus;

import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the newest checkpoint in the user's store, and in memory in case that fails. Not thread-safe. */
final class CheckpointKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointKeeper.class);

    private final BeaconChain chain;
    private final CheckpointStore store;
    private Optional<StoredCheckpoint> current = Optional.empty();
    private boolean wasDamaged;
    private boolean hasFailedToStore;

    CheckpointKeeper(BeaconChain chain, CheckpointStore store) {
        this.chain = chain;
        this.store = store;
    }

    /** Returns the checkpoint that this light client has saved last. */
    Optional<StoredCheckpoint> current() {
        return current;
    }

    /** Returns the current checkpoint, or else as much of the stored one as is intact. */
    Optional<StoredCheckpoint> load() {
        try {
            return current.isPresent()
                    ? current
                    : store.read().flatMap(text -> StoredCheckpoint.parse(text, chain, () -> wasDamaged = true));
        } catch (IOException e) {
            LOG.debug("The stored checkpoint cannot be read: {}", e.toString());
            wasDamaged = true;
            return Optional.empty();
        }
    }

    void save(StoredCheckpoint checkpoint) {
        boolean isFirst = current.isEmpty();
        current = Optional.of(checkpoint);
        try {
            store.write(checkpoint.text(chain));
            hasFailedToStore = false;
        } catch (IOException | RuntimeException e) {
            if (!hasFailedToStore) {
                // A store's message may quote the whole text.
                LOG.warn(
                        "The light client's checkpoint and committee cannot be stored for the next start: {}",
                        "%.200s".formatted(e));
            }
            hasFailedToStore = true;
            // Not all servers have bootstraps for blocks after an epoch's first slot.
            if (isFirst || checkpoint.slot().orElseThrow() % chain.epochSlots() == 0) {
                saveWithoutCommittee(checkpoint);
            }
        }
    }

    /** A store may have room for a short text only. The next start then fetches the bootstrap. */
    private void saveWithoutCommittee(StoredCheckpoint checkpoint) {
        try {
            store.write(checkpoint.firstLine());
        } catch (IOException | RuntimeException e) {
            LOG.debug("The checkpoint alone cannot be stored either: {}", e.toString());
        }
    }

    Optional<Warning> warning() {
        return Optional.of(new Warning(
                        Warning.Kind.DAMAGED_CHECKPOINT,
                        "The light client's stored checkpoint was damaged or unreadable, so this start needs a"
                                + " bootstrap from a consensus client. If that recurs, check the storage."))
                .filter(any -> wasDamaged);
    }
}

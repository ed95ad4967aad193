package org.morphogen.node.epoch;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowChange;

/**
 * Finds the overflow of an epoch after a restart. It is known where it is empty, and where the list on disk has the
 * digest that the epoch states; deltas lead on from there.
 *
 * @param epochs consecutive epochs, oldest first
 * @param onDisk the list on disk, if there is one
 */
record OverflowReplay(List<Epoch> epochs, Optional<Overflow> onDisk) {
    OverflowReplay {
        epochs = List.copyOf(epochs);
    }

    /** Returns the index of the first epoch whose overflow can be found. Fails with STORAGE_FAILED if there is none. */
    int firstKnown() {
        for (int index = 0; index < epochs.size(); index++) {
            if (known(index).isPresent()) {
                return index;
            }
        }
        throw DeltaLog.damaged(
                "The overflow (the keys without a row) cannot be recovered from the delta log or any other file");
    }

    /**
     * Returns the overflow of an epoch.
     *
     * @param index at least {@link #firstKnown}
     * @param changes returns the change that leads from the epoch with that index to the next
     */
    Overflow at(int index, IntFunction<OverflowChange> changes) {
        int from = index;
        while (known(from).isEmpty()) {
            from--;
        }
        Overflow overflow = known(from).orElseThrow();
        for (int step = from; step < index; step++) {
            if (!isOf(overflow, step + 1)) {
                overflow = changes.apply(step).applyTo(overflow);
            }
        }
        return overflow;
    }

    private Optional<Overflow> known(int index) {
        return Optional.of(Overflow.EMPTY)
                .filter(list -> isOf(list, index))
                .or(() -> onDisk.filter(list -> isOf(list, index)));
    }

    private boolean isOf(Overflow list, int index) {
        return epochs.get(index).overflow().equals(list.digest());
    }
}

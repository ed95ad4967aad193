package org.morphogen.client.internal.view;

import java.util.List;
import java.util.Optional;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;

/**
 * The epochs that a party can answer.
 *
 * @param epochs 1 to {@value #MAX_EPOCHS} epochs, oldest first; numbers and block numbers are consecutive
 */
public record Window(List<Epoch> epochs) {
    /** Maximum number of epochs in a window. */
    static final int MAX_EPOCHS = 4096;

    public Window {
        epochs = List.copyOf(epochs);
        if (epochs.isEmpty() || epochs.size() > MAX_EPOCHS) {
            throw new IllegalArgumentException(
                    "window: " + epochs.size() + " epochs; 1 to " + MAX_EPOCHS + " are allowed");
        }
        Epoch first = epochs.getFirst();
        for (int i = 0; i < epochs.size(); i++) {
            if (!isLaterBy(i, first, epochs.get(i))) {
                throw new IllegalArgumentException("window: entry " + i + " is not " + i
                        + " epochs and blocks later than the oldest, epoch " + first.number());
            }
        }
    }

    public Epoch oldest() {
        return epochs.getFirst();
    }

    /** Returns the newest epoch. */
    public Epoch head() {
        return epochs.getLast();
    }

    /** Returns the epoch with this number, if the window has it. */
    public Optional<Epoch> numbered(long number) {
        long at = number - oldest().number();
        return at < 0 || at >= epochs.size() ? Optional.empty() : Optional.of(epochs.get((int) at));
    }

    /** Returns the epoch of the block with this number, if the window has it. */
    Optional<Epoch> ofBlock(long number) {
        long at = number - oldest().block().number();
        return at < 0 || at >= epochs.size() ? Optional.empty() : Optional.of(epochs.get((int) at));
    }

    /** Returns the epoch of the block with this hash, if the window has it. */
    Optional<Epoch> ofBlock(Bytes32 hash) {
        return epochs.stream()
                .filter(epoch -> epoch.block().hash().equals(hash))
                .findFirst();
    }

    /** Returns whether {@code later} is exactly {@code count} epochs and {@code count} blocks after {@code earlier}. */
    static boolean isLaterBy(long count, Epoch earlier, Epoch later) {
        return later.number() - earlier.number() == count
                && later.block().number() - earlier.block().number() == count;
    }
}

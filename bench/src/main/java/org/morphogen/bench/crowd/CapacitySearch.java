package org.morphogen.bench.crowd;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the largest crowd that a party carries: doubles or halves until two trials enclose it, then bisects. */
public record CapacitySearch(List<Trial> trials) {
    /** Each has some connections, and a coordinator with the default heap takes 16,384. */
    public static final int MAX_WALLETS = 12_000;

    /** Returns the smallest crowd that was not carried. */
    public Optional<Trial> tooLarge() {
        return trials.stream().filter(trial -> !trial.isCarried()).min(Comparator.comparingInt(Trial::wallets));
    }

    /** Returns the largest crowd that was carried, below any that was not. */
    public Optional<Trial> carried() {
        int limit = tooLarge().map(Trial::wallets).orElse(Integer.MAX_VALUE);
        return trials.stream().filter(trial -> trial.wallets() < limit).max(Comparator.comparingInt(Trial::wallets));
    }

    /** Returns the size to try next, after at least one trial. */
    public int next() {
        int below = carried().map(Trial::wallets).orElse(0);
        return tooLarge()
                .map(above -> Math.ceilDiv(below + above.wallets(), 2))
                .orElse(Math.min(MAX_WALLETS, 2 * below));
    }
}

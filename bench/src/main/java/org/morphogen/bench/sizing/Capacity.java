package org.morphogen.bench.sizing;

import java.util.Optional;
import java.util.function.IntFunction;
import org.morphogen.bench.sizing.SimulatedCrowd.Outcome;

/** The largest simulated crowd whose small waves are quick enough. */
public record Capacity(int wallets, Outcome outcome) {
    public static final int MAX_WALLETS = 100_000;

    /** A finer result would only show the simulation's noise. */
    private static final int BISECTIONS = 7;

    /** Bisects below a crowd that saturates the server. Returns nothing if even a 128th of that is too slow. */
    public static Optional<Capacity> find(int saturating, double maxP99Seconds, IntFunction<Outcome> simulation) {
        Optional<Capacity> found = Optional.empty();
        int low = 0;
        int high = Math.min(saturating, MAX_WALLETS);
        for (int step = 0; step < BISECTIONS && high - low > 1; step++) {
            int wallets = (low + high) / 2;
            Outcome outcome = simulation.apply(wallets);
            if (outcome.p99Seconds() <= maxP99Seconds) {
                low = wallets;
                found = Optional.of(new Capacity(wallets, outcome));
            } else {
                high = wallets;
            }
        }
        return found;
    }
}

package org.morphogen.bench.wallet;

import java.util.Optional;
import org.morphogen.bench.measure.Goal;

/** What a wallet does, with the most passes and megabytes that it should take; 0 where there is no goal. */
public enum Journey {
    FIRST_TIME("3 x 20 by Multicall3, first time ever", 30, 65),
    AFTER_RESTART("the same after a restart", 12, 16),
    SEPARATE("60 known balanceOf calls at once, at a new block", 0, 0),
    BATCH("a batch of 60 eth_getStorageAt", 12, 0),
    PROXY("a token behind a proxy, first time", 14, 0),
    QUOTE("a Uniswap V3 quote, first time", 36, 0),
    BALANCE("one balance", 2.5, 0),
    DISTURBED("the same beside 100 bad requests a second", 0, 0),
    REFRESH("3 x 20 again, all changed", 0, 0),
    HALF_HOUR("half an hour", 0, 0);

    private final String text;
    private final double passes;
    private final double megabytes;

    /**
     * What a journey took.
     *
     * @param nanos until the wallet had its answer
     * @param bytes until the burst had ended
     * @param work the bytes of rows that were scanned, times their keys
     * @param problem the error that the wallet got instead, if any
     */
    public record Cost(long nanos, long bytes, double work, Optional<String> problem) {}

    Journey(String text, double passes, double megabytes) {
        this.text = text;
        this.passes = passes;
        this.megabytes = megabytes;
    }

    public String text() {
        return text;
    }

    public Optional<Goal> passes() {
        return passes == 0 ? Optional.empty() : Optional.of(Goal.atMost(passes));
    }

    public Optional<Goal> megabytes() {
        return megabytes == 0 ? Optional.empty() : Optional.of(Goal.atMost(megabytes));
    }
}

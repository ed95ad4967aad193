package org.morphogen.bench.wallet;

import java.util.Optional;

/**
 * What a journey took.
 *
 * @param nanos until the wallet had its answer
 * @param usage until the burst had ended
 * @param evmNanos processor time, likewise
 * @param problem why the wallet did not get the right result, if so
 */
public record Cost(long nanos, Usage usage, Traffic traffic, long evmNanos, Optional<String> problem) {
    static Cost unplayed(String why) {
        return new Cost(0, Usage.NONE, Traffic.NONE, 0, Optional.of("skipped because " + why));
    }

    /** Returns the same, but failed if something that it rests on has. */
    Cost orFailed(Optional<String> why) {
        return new Cost(nanos, usage, traffic, evmNanos, problem.or(() -> why));
    }
}

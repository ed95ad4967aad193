package org.morphogen.coordinator.generation.publication;

import java.util.Optional;

/**
 * Detects that a new generation has stayed close behind the served one for so long that it will never reach it: new
 * blocks come as fast as it applies them. Not thread-safe.
 */
final class NearHeadDetector {
    /**
     * Largest distance in blocks at which a new generation counts as close behind the served one. Clients may go back
     * this far when the new one is served.
     */
    static final int FEW_BLOCKS = 2;

    /**
     * Number of blocks that a new generation must apply while it is close behind the served one, before it may replace
     * it.
     */
    static final int BLOCKS_NEAR = 32;

    private Optional<Long> since = Optional.empty();

    /**
     * Records how far a new generation is behind; returns whether it has been close for long enough to be served.
     *
     * @param behind number of blocks behind the served generation
     * @param epoch the epoch that the new generation has reached
     */
    boolean update(long behind, long epoch) {
        since = behind > FEW_BLOCKS ? Optional.empty() : since.or(() -> Optional.of(epoch));
        return since.filter(first -> epoch - first >= BLOCKS_NEAR).isPresent();
    }
}

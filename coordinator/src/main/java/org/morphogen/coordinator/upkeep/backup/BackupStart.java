package org.morphogen.coordinator.upkeep.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.morphogen.protocol.v1.ServedGeneration;

/**
 * Keeps backups from starting during a catch-up. Nodes hold all deltas since a backup's block in memory until it is
 * whole, and a catch-up brings them many times faster than the chain does.
 */
public final class BackupStart {

    private static final long MAX_BLOCKS_BEHIND = 5;
    /** Longer than a block takes during a catch-up, and shorter than the time between two of the chain's. */
    private static final Duration AT_REST = Duration.ofSeconds(5);
    /** So near the head, a party that rests between blocks keeps pace with the chain. */
    private static final long MAX_STEADY_LAG = 64;

    /** A party that is stuck behind the chain still needs its backup. */
    private static final Duration STUCK = Duration.ofMinutes(10);

    private BackupStart() {}

    /**
     * Whether a party that follows a chain may start a backup.
     *
     * @param newestBlock that of the execution client; empty for recorded blocks, and while it does not answer
     */
    public static boolean isAllowed(ServedGeneration serving, OptionalLong newestBlock, Instant now) {
        Duration standing = Duration.between(Instant.ofEpochSecond(serving.getHeadSince()), now);
        if (newestBlock.isEmpty()) {
            return standing.compareTo(AT_REST) >= 0;
        }
        long behind = newestBlock.getAsLong() - serving.getHead().getBlockNumber();
        return behind <= MAX_BLOCKS_BEHIND
                || (behind <= MAX_STEADY_LAG && standing.compareTo(AT_REST) >= 0)
                || (!serving.getStalled().isEmpty() && standing.compareTo(STUCK) >= 0);
    }
}

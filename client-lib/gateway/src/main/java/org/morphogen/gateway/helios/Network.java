package org.morphogen.gateway.helios;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/**
 * A chain that Helios can follow.
 *
 * @param genesis when its consensus chain began
 */
record Network(String name, Instant genesis) {
    private static final Duration SLOT = Duration.ofSeconds(12);
    private static final Map<Long, Network> BY_CHAIN_ID = Map.of(
            1L, new Network("mainnet", Instant.ofEpochSecond(1_606_824_023)),
            11_155_111L, new Network("sepolia", Instant.ofEpochSecond(1_655_733_600)));

    /** Fails with SETTINGS_INVALID for any other chain. */
    static Network of(long chainId) {
        return Optional.ofNullable(BY_CHAIN_ID.get(chainId))
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because("--consensus: Helios knows mainnet and"
                        + " Sepolia, not chain " + chainId + ". Name an execution client of your own with --headers."));
    }

    Instant timeOf(long slot) {
        return genesis.plus(SLOT.multipliedBy(slot));
    }
}

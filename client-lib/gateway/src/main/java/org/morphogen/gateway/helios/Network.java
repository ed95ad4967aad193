package org.morphogen.gateway.helios;

import java.time.Duration;
import java.time.Instant;
import org.morphogen.failure.FailureReason;

/**
 * A chain that Helios can follow.
 *
 * @param genesis the genesis time of its beacon chain
 */
record Network(String name, Instant genesis) {
    private static final Duration SLOT = Duration.ofSeconds(12);
    private static final Network MAINNET = new Network("mainnet", Instant.ofEpochSecond(1_606_824_023));
    private static final long SEPOLIA_ID = 11_155_111;

    /** Fails with SETTINGS_INVALID for any chain but mainnet. */
    static Network of(long chainId) {
        if (chainId == 1) {
            return MAINNET;
        }
        String why = chainId == SEPOLIA_ID
                ? "Helios cannot follow Sepolia since its fork Gloas"
                : "Helios follows mainnet, not chain " + chainId;
        throw FailureReason.SETTINGS_INVALID.because(
                "--consensus: " + why + ". Name an execution client of your own with --headers instead.");
    }

    Instant timeOf(long slot) {
        return genesis.plus(SLOT.multipliedBy(slot));
    }
}

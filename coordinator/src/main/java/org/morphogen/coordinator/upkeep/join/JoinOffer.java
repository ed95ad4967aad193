package org.morphogen.coordinator.upkeep.join;

import org.morphogen.snapshot.BlockInfo;

/**
 * What the first party says of itself before anything is fetched. None of it is proved.
 *
 * @param party the first party's number
 * @param matrixBytes the size of all rows
 * @param block a recent block that ordinary reorgs do not reach
 */
public record JoinOffer(int party, long matrixBytes, BlockInfo block) {
    /** Beyond any party, and small enough that multiples of it do not overflow. */
    private static final long MAX_MATRIX_BYTES = 1L << 50;

    public JoinOffer {
        if (party != 0 && party != 1) {
            throw new IllegalArgumentException("party: " + party + " is neither 0 nor 1");
        }
        if (matrixBytes <= 0 || matrixBytes > MAX_MATRIX_BYTES) {
            throw new IllegalArgumentException("matrixBytes: " + matrixBytes + " is not a valid matrix size");
        }
    }
}

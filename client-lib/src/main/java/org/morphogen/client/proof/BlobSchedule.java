package org.morphogen.client.proof;

/**
 * The constants by which a fork prices blobs (EIP-7840).
 *
 * @param target blobs in a block at which the price stays
 * @param max blobs in a block
 */
public record BlobSchedule(int target, int max, long baseFeeUpdateFraction) {}

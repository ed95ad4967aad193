package org.morphogen.coordinator.following.epoch;

/** Whether the block of a generation's head is on the chain, and whether it is the newest one there. */
public enum HeadPosition {
    /** The position is unknown: the chain's blocks have not been read yet, or the last attempt to apply one failed. */
    UNKNOWN,
    /** The head's block is on the chain, which may have newer blocks. */
    ON_CHAIN,
    /** The head's block is the newest one of the chain. */
    NEWEST
}

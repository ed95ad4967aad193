package org.morphogen.coordinator.cluster.membership;

/** Checks whether the newest leader's term that a node reports can be real. */
public final class TermCheck {
    /**
     * Largest credible distance between a term that a node reports and the newest one that this coordinator knows.
     * Nodes accept twice this distance, so a leader that takes a term above the reported one is still accepted by the
     * other nodes.
     */
    private static final long MAX_LEAP = 1L << 31;

    private TermCheck() {}

    /**
     * Whether a term that a node reports can be that of a leader. Terms grow by one with each leader, so a far higher
     * one is an error of the node. It must be ignored: a leader that tried to get above it would step down again and
     * again.
     */
    public static boolean isCredible(long seen, long ownTerm) {
        return seen - ownTerm <= MAX_LEAP;
    }
}

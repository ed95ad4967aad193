package org.morphogen.coordinator.generation.view;

/**
 * Computes version numbers of the cluster view. Each begins with the term of the leader that wrote the view. So
 * versions grow even if ZooKeeper has lost the last view, because nodes report earlier terms to a new leader.
 */
public final class ViewVersion {
    private static final int BITS_WITHIN_TERM = 20;
    private static final long MAX_TERM = Long.MAX_VALUE >> BITS_WITHIN_TERM;

    private ViewVersion() {}

    /**
     * Returns the version number of a new cluster view, which a leader writes in {@code term} after version
     * {@code last}.
     */
    public static long next(long last, long term) {
        return Math.max(last + 1, Math.min(term, MAX_TERM) << BITS_WITHIN_TERM);
    }

    /** Whether a cluster view of that version can have been written in a leader's term {@code term} or a later one. */
    static boolean isSince(long version, long term) {
        return version >= Math.min(term, MAX_TERM) << BITS_WITHIN_TERM;
    }
}

package org.morphogen.coordinator.cluster.leadership;

import org.morphogen.failure.MorphogenException;

/**
 * Thrown when a leader's write to ZooKeeper was refused or its outcome is unknown. The leader must stop, because its
 * copy of ZooKeeper's contents may be wrong. The next leader, perhaps the same coordinator, reads them again.
 */
public final class LeadershipLostException extends RuntimeException {
    private final MorphogenException failure;

    /** Creates the exception for a failed write to ZooKeeper. */
    public LeadershipLostException(MorphogenException failure) {
        super(failure.getMessage(), failure);
        this.failure = failure;
    }

    /** Returns the failure of the write to ZooKeeper. */
    public MorphogenException failure() {
        return failure;
    }
}

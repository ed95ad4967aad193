package org.morphogen.coordinator.upkeep.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.SnapshotDirectory;

/** A way back, and the work of taking it. */
record Remedy(WayBack way, Work work) {
    interface Work {
        /** Returns a snapshot in the library whose origin is trusted or proved; empty if the nodes have the rows. */
        Optional<SnapshotDirectory> fetch(RecoveryProgress progress) throws IOException, InterruptedException;
    }

    /** Returns a way that has this obstacle. */
    static Remedy blocked(String name, Duration time, MorphogenException obstacle) {
        return blocked(new WayBack(name, time, Optional.of(obstacle.explain())));
    }

    static Remedy blocked(WayBack way) {
        return new Remedy(way, _ -> {
            throw FailureReason.UNAVAILABLE.because(way.obstacle().orElseThrow());
        });
    }
}

package org.morphogen.coordinator.following.blocks;

import java.time.Duration;
import org.morphogen.protocol.v1.ClusterView;

/** The cluster views that a coordinator serves. Thread-safe. */
public interface ViewSource {
    /** Returns the newest view; fails with UNAVAILABLE while none is known. */
    ClusterView current();

    /** Waits for a view of another version, at most for this time; returns whether there is one. */
    boolean awaitOther(ClusterView seen, Duration wait) throws InterruptedException;
}

package org.morphogen.coordinator.generation.view;

import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/** Bounds the large blocks and change lists that slow readers keep in memory after the caches have dropped them. Thread-safe. */
final class LargeSends {
    /** Smaller blocks stay in the cache, so all of their readers share one copy. */
    static final int MAX_ORDINARY_BYTES = 512 << 10;

    private final FairShares shares;

    LargeSends(long maxBytes) {
        this.shares = new FairShares(maxBytes, FairShares.Victim.NEWEST);
    }

    /** Lets the current call send this many bytes, and returns what has to run at its end. Fails with BUSY. */
    Runnable admit(int bytes) {
        if (bytes <= MAX_ORDINARY_BYTES) {
            return () -> {};
        }
        FairShares.Share share = OpenCall.take(
                shares, bytes, Refusal.BYTES, "This coordinator is sending too many large blocks. Try again later.");
        return share::close;
    }
}

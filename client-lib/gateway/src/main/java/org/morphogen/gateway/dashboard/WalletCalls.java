package org.morphogen.gateway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** Counts the calls of wallets as they arrive, and keeps the time of the last. Thread-safe. */
public final class WalletCalls {
    private final InstantSource clock;
    private long count;
    private Instant last = Instant.EPOCH;

    /** Takes the wall clock, since the time that a laptop sleeps belongs to a call's age. */
    public WalletCalls(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized void note() {
        count++;
        last = clock.instant();
    }

    synchronized long count() {
        return count;
    }

    synchronized Duration sinceLast() {
        return Duration.between(last, clock.instant());
    }
}

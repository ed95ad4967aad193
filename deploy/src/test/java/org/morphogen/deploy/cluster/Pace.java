package org.morphogen.deploy.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.morphogen.fixture.Tier;

/** The pace of a client that reads throughout a test. Flat out, as with {@code -Plong}, it takes a core from the rest. */
final class Pace {
    private static final Duration PAUSE = Tier.IS_LONG ? Duration.ZERO : Duration.ofMillis(100);

    private Pace() {}

    static void pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
    }
}

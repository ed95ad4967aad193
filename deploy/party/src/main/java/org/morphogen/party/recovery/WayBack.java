package org.morphogen.party.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A source from which a party that has lost rows can get them again. docs/operating/accidents.md has the figures behind the times.
 *
 * @param name such as "the backup party-0-block-7"
 * @param time how long wallets would wait, by estimate
 */
record WayBack(String name, Duration time, Plan plan) {
    private static final Duration PER_BLOCK = Duration.ofMillis(450);

    /** How fast each source yields verified rows. The node loads them equally fast from all, so that time is left out. */
    enum Source {
        SNAPSHOT(500_000_000, Duration.ZERO),
        /** The servers restart. */
        BACKUP(100_000_000, Duration.ofSeconds(15)),
        /** It may have to await its next load check, and must then save its rows. Proving them takes longest. */
        OTHER_PARTY(14_000_000, Duration.ofMinutes(10));

        private final long bytesPerSecond;
        private final Duration setUp;

        Source(long bytesPerSecond, Duration setUp) {
            this.bytesPerSecond = bytesPerSecond;
            this.setUp = setUp;
        }

        Duration time(long matrixBytes, long blocksBehind) {
            return setUp.plusSeconds(matrixBytes / bytesPerSecond).plus(PER_BLOCK.multipliedBy(blocksBehind));
        }
    }

    interface Plan {
        /** Makes the cheap checks, and returns the long work; empty if nothing is lost after all. Fails with the obstacle. */
        Optional<Work> check() throws IOException, InterruptedException;
    }

    interface Work {
        void run() throws IOException, InterruptedException;
    }
}

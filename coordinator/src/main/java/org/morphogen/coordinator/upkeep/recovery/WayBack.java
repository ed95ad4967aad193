package org.morphogen.coordinator.upkeep.recovery;

import java.time.Duration;
import java.util.Optional;

/**
 * A source from which a party that has lost rows can get them again. docs/operating/recovery.md has the figures behind the times.
 *
 * @param name such as "the backup party-0-block-7"
 * @param time how long wallets would wait, by estimate
 * @param obstacle why it cannot be taken now, and what to do; empty if it can
 */
public record WayBack(String name, Duration time, Optional<String> obstacle) {
    /** The time of a way that nobody should wait for. */
    private static final Duration NEVER = Duration.ofDays(3650);

    private static final Duration PER_BLOCK = Duration.ofMillis(450);

    /** Returns a way that is listed only to tell the operator why it is closed. */
    public static WayBack closed(String name, String why) {
        return new WayBack(name, NEVER, Optional.of(why));
    }

    /**
     * Returns this way for a copy from before a renewal that may have served. The party would then have to fetch the renewal
     * from the other party. With a day on top, rejoining and later copies come first, and are retried for hours if they fail.
     */
    public WayBack beforeRenewal(long matrixBytes) {
        return new WayBack(
                name, time.plus(Source.OTHER_PARTY.time(matrixBytes, 0)).plusDays(1), obstacle);
    }

    /** How fast each source yields verified rows. Nodes load them equally fast from all, so that time is left out. */
    public enum Source {
        KEPT_ROWS(Long.MAX_VALUE, Duration.ZERO),
        SNAPSHOT(500_000_000, Duration.ZERO),
        BACKUP(100_000_000, Duration.ZERO),
        /** It may have to await its next load check, and must then save its rows. Proving them takes longest. */
        OTHER_PARTY(14_000_000, Duration.ofMinutes(10));

        private final long bytesPerSecond;
        private final Duration setUp;

        Source(long bytesPerSecond, Duration setUp) {
            this.bytesPerSecond = bytesPerSecond;
            this.setUp = setUp;
        }

        public Duration time(long matrixBytes, long blocksBehind) {
            return setUp.plusSeconds(matrixBytes / bytesPerSecond)
                    .plus(PER_BLOCK.multipliedBy(Math.max(0, blocksBehind)));
        }
    }
}

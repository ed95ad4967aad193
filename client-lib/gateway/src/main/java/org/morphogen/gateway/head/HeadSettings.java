package org.morphogen.gateway.head;

import java.time.Duration;
import java.util.Optional;

/**
 * When a block counts as the latest, and on whose word values are carried to it.
 *
 * @param refresh for how long "latest" stays the same block although there are newer ones, unless it grows stale
 * @param maxAge the age from which it is refused; zero for none
 * @param timeout how long a request waits for what may be there soon
 * @param trustsChangeLists whether the parties' change lists carry values although there is a source of headers
 * @param cover the time between two waves of cover traffic; empty without
 */
public record HeadSettings(
        Duration refresh, Duration maxAge, Duration timeout, boolean trustsChangeLists, Optional<Duration> cover) {
    /** Cover traffic names the same latest block for so many ticks. */
    public static final int COVER_TICKS = 16;

    public static final HeadSettings USUAL =
            new HeadSettings(Duration.ZERO, Duration.ofMinutes(2), Duration.ofSeconds(12), false, Optional.empty());
}

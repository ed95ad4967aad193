package org.morphogen.coordinator.health.probe;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How old the block is that wallets would call the latest.
 *
 * @param time the block's; empty unless the party follows an execution client
 * @param limit what wallets accept; zero for any age
 */
public record BlockAge(Instant now, Optional<Instant> time, Duration limit) {
    public Optional<Duration> age() {
        return time.map(made -> made.isAfter(now) ? Duration.ZERO : Duration.between(made, now));
    }

    public boolean isTooOld() {
        return limit.isPositive()
                && age().filter(age -> age.compareTo(limit) > 0).isPresent();
    }
}

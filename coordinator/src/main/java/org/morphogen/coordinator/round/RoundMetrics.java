package org.morphogen.coordinator.round;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.morphogen.protocol.v1.Round;

/** How many rounds a party has. */
public final class RoundMetrics {
    private RoundMetrics() {}

    /** Registers one metric for each state that a round can be in. */
    public static void register(MeterRegistry registry, RoundReader rounds) {
        for (Round.State state : Round.State.values()) {
            if (state != Round.State.UNRECOGNIZED) {
                Gauge.builder("morphogen.rounds", () -> rounds.count(state))
                        .description("Number of rounds in this state.")
                        .tag("state", state.name())
                        .register(registry);
            }
        }
    }
}

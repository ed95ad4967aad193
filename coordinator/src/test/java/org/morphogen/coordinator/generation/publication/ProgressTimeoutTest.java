package org.morphogen.coordinator.generation.publication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressTimeoutTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    private static final long BEGAN = Long.MAX_VALUE - MINUTE;

    private final ProgressTimeout progressTimeout = new ProgressTimeout();

    @Test
    void aSlowNodeNeverStandsStill() {
        for (int minute = 0; minute < 10_000; minute++) {
            assertThat(progressTimeout.of("slow", minute, BEGAN + minute * MINUTE))
                    .isZero();
        }
    }

    @Test
    void timeCountsFromTheLastByteForEachNode() {
        progressTimeout.of("a", 5, BEGAN);
        progressTimeout.of("b", 5, BEGAN);
        progressTimeout.of("a", 6, BEGAN + MINUTE);

        assertThat(progressTimeout.of("a", 6, BEGAN + 3 * MINUTE)).isEqualTo(Duration.ofMinutes(2));
        assertThat(progressTimeout.of("b", 5, BEGAN + 3 * MINUTE)).isEqualTo(Duration.ofMinutes(3));
    }

    @Test
    void aRestartedNodeGetsOnAgainWithTheFirstByteThatItReads() {
        progressTimeout.of("a", 100, BEGAN);

        assertThat(progressTimeout.of("a", 0, BEGAN + MINUTE)).isEqualTo(Duration.ofMinutes(1));
        assertThat(progressTimeout.of("a", 1, BEGAN + 2 * MINUTE)).isZero();
    }
}

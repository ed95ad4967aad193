package org.morphogen.coordinator.generation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressTimeoutTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    private static final long BEGAN = Long.MAX_VALUE - MINUTE;

    private final ProgressTimeout standstill = new ProgressTimeout();

    @Test
    void aSlowNodeNeverStandsStill() {
        for (int minute = 0; minute < 10_000; minute++) {
            assertThat(standstill.of("slow", minute, BEGAN + minute * MINUTE)).isZero();
        }
    }

    @Test
    void timeCountsFromTheLastByteForEachNode() {
        standstill.of("a", 5, BEGAN);
        standstill.of("b", 5, BEGAN);
        standstill.of("a", 6, BEGAN + MINUTE);

        assertThat(standstill.of("a", 6, BEGAN + 3 * MINUTE)).isEqualTo(Duration.ofMinutes(2));
        assertThat(standstill.of("b", 5, BEGAN + 3 * MINUTE)).isEqualTo(Duration.ofMinutes(3));
    }

    @Test
    void aRestartedNodeGetsOnAgainWithTheFirstByteThatItReads() {
        standstill.of("a", 100, BEGAN);

        assertThat(standstill.of("a", 0, BEGAN + MINUTE)).isEqualTo(Duration.ofMinutes(1));
        assertThat(standstill.of("a", 1, BEGAN + 2 * MINUTE)).isZero();
    }
}

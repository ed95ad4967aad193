package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.morphogen.server.cluster.CatchUpText;

class CatchUpWatchTest {

    private final CatchUpWatch watch = new CatchUpWatch();

    @Test
    void theTimeLeftAllowsForTheBlocksThatComeMeanwhile() {
        assertThat(atMinute(0, 100, 200)).endsWith("0%");
        assertThat(atMinute(2, 120, 210)).isEqualTo("generation 1 at block 120 of 210, 18%, about 18 min left");
        assertThat(atMinute(20, 299, 300)).isEmpty();
    }

    @Test
    void aGapThatGrowsHasNoTimeLeft() {
        assertThat(atMinute(0, 100, 200)).endsWith("0%");
        assertThat(atMinute(2, 105, 210)).endsWith("4%");
    }

    private String atMinute(int minute, long block, long target) {
        return watch.progress(1, block, target, Instant.EPOCH.plus(Duration.ofMinutes(minute)))
                .map(CatchUpText::of)
                .orElse("");
    }
}

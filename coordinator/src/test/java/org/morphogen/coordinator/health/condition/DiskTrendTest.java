package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class DiskTrendTest {

    @Test
    void loadsAndTemporaryFilesAreNoTrend() {
        assertThat(fewestDays(hour -> 1000 - 160L * Math.clamp(hour - 100L, 0, 6)))
                .as("a load of 6 hours")
                .isInfinite();
        assertThat(fewestDays(hour -> 1000 - 90L * (hour % 10)))
                .as("a log that is cut")
                .isInfinite();
        assertThat(fewestDays(_ -> 1)).as("nearly full and at rest").isInfinite();
    }

    @Test
    void growthIsFoundWhetherSteadyOrDaily() {
        assertThat(fewestDays(hour -> 360L - hour)).isEqualTo(5);
        assertThat(fewestDays(hour -> 1200 - 100L * (hour / 24))).isEqualTo(2);
        assertThat(fewestDays(hour -> (hour < 230 ? 9000L : 360L) - hour))
                .as("beside a load")
                .isEqualTo(5);
    }

    private static double fewestDays(IntToLongFunction freeAtHour) {
        DiskTrend trend = new DiskTrend();
        double fewest = Double.POSITIVE_INFINITY;
        for (int hour = 0; hour <= 240; hour++) {
            trend.note(freeAtHour.applyAsLong(hour), Instant.EPOCH.plus(Duration.ofHours(hour)));
            fewest = Math.min(fewest, trend.daysLeft());
        }
        return fewest;
    }
}

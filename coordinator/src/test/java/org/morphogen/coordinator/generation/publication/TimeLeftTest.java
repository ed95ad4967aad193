package org.morphogen.coordinator.generation.publication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeLeftTest {
    private static final long GB = 1_000_000_000;
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final TimeLeft time = new TimeLeft();

    @Test
    void countsThePaceSinceTheWorkBegan() {
        assertThat(time.minutes(0, 0)).isZero();
        assertThat(time.minutes(100 * GB, 60 * MINUTE)).isZero();
        assertThat(time.minutes(80 * GB, 70 * MINUTE)).isEqualTo(40);
        assertThat(time.minutes(50 * GB, 75 * MINUTE)).isEqualTo(15);
        assertThat(time.minutes(1, 80 * MINUTE)).isEqualTo(1);
        assertThat(time.minutes(0, 80 * MINUTE)).isZero();
    }

    @Test
    void doesNotGuessInTheFirstSeconds() {
        time.minutes(100 * GB, 0);

        assertThat(time.minutes(99 * GB, MINUTE / 10)).isZero();
        assertThat(time.minutes(98 * GB, MINUTE / 5)).isEqualTo(10);
    }

    @Test
    void takesLongerWhenMoreIsAdded() {
        time.minutes(20 * GB, 0);
        assertThat(time.minutes(10 * GB, 10 * MINUTE)).isEqualTo(10);

        assertThat(time.minutes(30 * GB, 10 * MINUTE)).isEqualTo(30);
    }

    @Test
    void theNextWorkHasAPaceOfItsOwn() {
        time.minutes(GB, 0);
        time.minutes(0, 100 * MINUTE);

        time.minutes(20 * GB, 200 * MINUTE);
        assertThat(time.minutes(10 * GB, 201 * MINUTE)).isEqualTo(1);
    }

    @Test
    void workThatStandsStillTakesEverLonger() {
        time.minutes(20 * GB, 0);
        time.minutes(10 * GB, MINUTE);

        assertThat(time.minutes(10 * GB, 60 * MINUTE)).isEqualTo(60);
    }
}

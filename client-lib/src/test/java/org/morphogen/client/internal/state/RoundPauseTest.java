package org.morphogen.client.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoundPauseTest {
    @ParameterizedTest
    @CsvSource({"0, 20", "1, 20", "19, 20", "20, 40", "21, 40", "39, 40", "205, 220"})
    void aRoundGoesOutAfterWholePausesHoweverLongTheClientThought(long thoughtMillis, long sentMillis) {
        Duration thought = Duration.ofMillis(thoughtMillis);

        Duration waited = new RoundPause(Duration.ofMillis(20)).remainingAfter(thought);

        assertThat(thought.plus(waited)).isEqualTo(Duration.ofMillis(sentMillis));
    }
}

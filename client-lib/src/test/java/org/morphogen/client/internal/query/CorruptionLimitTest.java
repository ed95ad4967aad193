package org.morphogen.client.internal.query;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class CorruptionLimitTest {
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final CorruptionLimit limit = new CorruptionLimit(now::get);

    @Test
    void silencesTheClientAfterThreeCorruptedAnswersInADay() {
        corrupt(3, Duration.ofHours(1));

        assertThatThrownBy(limit::check).hasMessageContaining("is a day old, or you resume them");

        limit.reset();
        assertThatCode(limit::check).doesNotThrowAnyException();
    }

    @Test
    void forgetsAnswersAfterADay() {
        corrupt(3, Duration.ofHours(13));

        assertThatCode(limit::check).doesNotThrowAnyException();

        corrupt(2, Duration.ofHours(1));
        assertThatThrownBy(limit::check).hasMessageContaining("3 answers within a day");
    }

    private void corrupt(int answers, Duration apart) {
        for (int i = 0; i < answers; i++) {
            limit.count();
            now.updateAndGet(time -> time.plus(apart));
        }
    }
}

package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValidityTest {
    @ParameterizedTest
    @CsvSource({
        "6, 48, false",
        "6, 24, false",
        "6, 20, true",
        "6, -1, true",
        "90, 360, false",
        "90, 300, true",
        "397, 721, false",
        "397, 720, true"
    })
    void isOverdueOnlyOnceARenewalHasBeenMissed(int lifetimeDays, int hoursLeft, boolean isOverdue) {
        Validity validity = new Validity(Instant.EPOCH, Instant.EPOCH.plus(Duration.ofDays(lifetimeDays)));

        assertThat(validity.isOverdue(validity.end().minus(Duration.ofHours(hoursLeft))))
                .isEqualTo(isOverdue);
    }
}

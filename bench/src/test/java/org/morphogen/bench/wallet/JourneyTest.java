package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class JourneyTest {
    @Test
    void aNamePicksTheJourneysThatBuildOnEachOther() {
        assertThat(Journey.named(List.of("thousand", "unlisted")))
                .containsExactly(Journey.THOUSAND, Journey.THOUSAND_AGAIN, Journey.UNLISTED);
    }

    @Test
    void onlyItsOwnNamePicksTheSlowest() {
        assertThat(Journey.named(List.of("all")))
                .isEqualTo(EnumSet.complementOf(EnumSet.of(Journey.UNLISTED_THOUSAND)));
        assertThat(Journey.named(List.of("unlisted-1000"))).containsExactly(Journey.UNLISTED_THOUSAND);
    }
}

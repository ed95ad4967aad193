package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.protocol.v1.ServedGeneration;

class StallReasonTest {
    @ParameterizedTest
    @EnumSource(value = StallReason.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void theCodeDecidesAndTheSentenceOnlyWithoutOne(StallReason reason) {
        ServedGeneration.Builder view = ServedGeneration.newBuilder().setStalled(reason.sentence());
        assertThat(StallReason.of(view.build())).isEqualTo(reason);
        assertThat(StallReason.of(view.setStallCode("OF_A_LATER_RELEASE").build()))
                .isEqualTo(StallReason.NONE);
        assertThat(StallReason.of(
                        view.setStallCode(reason.code()).setStalled("Reworded.").build()))
                .isEqualTo(reason);
    }
}

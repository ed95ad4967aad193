package org.morphogen.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.engine.EngineAvailability;

class EngineChoiceTest {
    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "CPU"},
            mode = EnumSource.Mode.EXCLUDE)
    void aForcedEngineRunsOrIsRefusedWithItsReason(EngineChoice choice) {
        switch (choice.find(0)) {
            case EngineAvailability.Available runs ->
                assertThat(choice.open(0).name())
                        .isEqualTo(runs.engine().name())
                        .isEqualTo(choice.name().toLowerCase(Locale.ROOT));
            case EngineAvailability.Unavailable lacks ->
                assertThatThrownBy(() -> choice.open(0))
                        .hasMessageContaining(lacks.reason())
                        .isInstanceOfSatisfying(
                                MorphogenException.class,
                                failure -> assertThat(failure.reason()).isEqualTo(FailureReason.SETTINGS_INVALID));
        }
    }

    @Test
    void cpuTakesAFastOneWithoutAGpu() {
        assertThat(EngineChoice.CPU.open(0).name()).isIn("native", "vector");
    }

    @Test
    void autoAlwaysFindsOne() {
        assertThat(EngineChoice.AUTO.find(0)).isInstanceOf(EngineAvailability.Available.class);
        assertThat(EngineChoice.AUTO.open(0).newScan()).isNotNull();
    }
}

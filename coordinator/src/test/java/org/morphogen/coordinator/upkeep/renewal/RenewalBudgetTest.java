package org.morphogen.coordinator.upkeep.renewal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

class RenewalBudgetTest {
    private static final long MAINNET = 140_000_000_000L;

    @ParameterizedTest
    @CsvSource({"11, 96, 9", "11, 4, 2", "11, 1, 1", "8, 96, 1", "64, 96, 48"})
    void threadsFollowTheHeap(long heapGib, int processors, int threads) {
        assertThat(new RenewalBudget(MAINNET, 0, heapGib << 30).threads(processors))
                .isEqualTo(threads);
    }

    @Test
    void noBuildBeginsThatWouldEndTheCoordinator() {
        assertThatThrownBy(() -> new RenewalBudget(MAINNET, 0, 4L << 30).threads(96))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.CAPACITY_LACKING));
    }
}

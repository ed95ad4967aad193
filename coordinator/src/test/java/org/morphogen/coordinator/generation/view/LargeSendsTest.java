package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LargeSendsTest {
    private static final int BLOCK_BYTES = 25_000_000;

    @Test
    void slowReadersOfLargeBlocksAreBoundedAndHoldUpNoOrdinaryBlock() {
        LargeSends sends = new LargeSends(2L * BLOCK_BYTES);
        Runnable first = sends.admit(BLOCK_BYTES);
        var _ = sends.admit(BLOCK_BYTES);

        assertThatThrownBy(() -> sends.admit(BLOCK_BYTES)).hasMessageContaining("too many large blocks");
        assertThatCode(() -> sends.admit(LargeSends.MAX_ORDINARY_BYTES)).doesNotThrowAnyException();
        first.run();
        assertThatCode(() -> sends.admit(BLOCK_BYTES)).doesNotThrowAnyException();
    }
}

package org.morphogen.coordinator.generation.publication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.generation.publication.NearHeadDetector.BLOCKS_NEAR;
import static org.morphogen.coordinator.generation.publication.NearHeadDetector.FEW_BLOCKS;

import org.junit.jupiter.api.Test;

class NearHeadDetectorTest {
    private final NearHeadDetector nearHead = new NearHeadDetector();

    @Test
    void comesWithBlocksAndNotWithTime() {
        for (int look = 0; look < 1000; look++) {
            assertThat(nearHead.update(FEW_BLOCKS, 70)).isFalse();
        }
        assertThat(nearHead.update(FEW_BLOCKS, 70 + BLOCKS_NEAR - 1)).isFalse();
        assertThat(nearHead.update(1, 70 + BLOCKS_NEAR)).isTrue();
    }

    @Test
    void startsAgainAfterFallingBehind() {
        assertThat(nearHead.update(1, 10)).isFalse();
        assertThat(nearHead.update(FEW_BLOCKS + 1, 30)).isFalse();
        assertThat(nearHead.update(FEW_BLOCKS, 31)).isFalse();

        assertThat(nearHead.update(FEW_BLOCKS, 10 + BLOCKS_NEAR)).isFalse();
        assertThat(nearHead.update(FEW_BLOCKS, 31 + BLOCKS_NEAR)).isTrue();
    }

    @Test
    void isNothingWhileFarBehind() {
        for (long epoch = 0; epoch < 200; epoch++) {
            assertThat(nearHead.update(FEW_BLOCKS + 1, epoch)).isFalse();
        }
    }
}

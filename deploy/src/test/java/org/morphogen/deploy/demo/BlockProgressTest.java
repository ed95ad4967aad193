package org.morphogen.deploy.demo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockProgressTest {
    private long seconds;

    @Test
    void waitsWhileBlocksArriveAndNoLonger() {
        BlockProgress progress = new BlockProgress(() -> TimeUnit.SECONDS.toNanos(seconds));
        for (int block = 0; block < 20; block++) {
            progress.require(block, 25);
            seconds += 59;
            progress.require(block, 25);
        }

        seconds += 2;
        assertThatThrownBy(() -> progress.require(19, 25)).hasMessageContaining("stopped at block 19 of 25");
    }
}

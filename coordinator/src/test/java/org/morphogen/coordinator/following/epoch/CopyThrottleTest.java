package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyThrottleTest {

    private boolean copying;
    private long nanos;
    private final CopyThrottle throttle = new CopyThrottle(() -> copying, () -> nanos);

    @Test
    void aCatchUpKeepsTheChainsPaceWhileRowsAreCopied() {
        assertThat(admittedOf100(true)).isEqualTo(100);
        copying = true;
        assertThat(admittedOf100(true)).isEqualTo(CopyThrottle.BURST_BLOCKS);
        nanos += CopyThrottle.BLOCK_TIME.multipliedBy(5).toNanos();
        assertThat(admittedOf100(true)).isEqualTo(5);
        assertThat(admittedOf100(false)).as("at the head").isEqualTo(100);
        copying = false;
        assertThat(admittedOf100(true)).isEqualTo(100);
    }

    private long admittedOf100(boolean behind) {
        return IntStream.range(0, 100).filter(_ -> throttle.admits(behind)).count();
    }
}

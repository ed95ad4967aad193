package org.morphogen.node.cuda;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.addressing.Lanes;

/** Scans rows as wide as the tables'. A GPU scans a chunk at once, with other keys for each stripe. */
@Tag("gpu")
@NeedsTestGpus
class CudaLanesTest {
    @Test
    void keysInLanesAndPlainOnesGetWhatTheScalarEngineGets() {
        try (TestGpus gpus = TestGpus.open(1)) {
            new ComparedScans(4096, 2 * Lanes.stripeRows(4096) + 128)
                    .inLanes(2, 3)
                    .plain(1)
                    .assertEqualOn(gpus);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {560, 2048, 4096})
    @Tag("long")
    void everyNumberOfKeysAndAPortfoliosLanes(int rowBytes) {
        try (TestGpus gpus = TestGpus.open(1)) {
            for (int keys = 1; keys <= 64; keys++) {
                new ComparedScans(rowBytes, 384).plain(keys).assertEqualOn(gpus);
            }
            new ComparedScans(rowBytes, 2 * Lanes.stripeRows(rowBytes) + 128)
                    .inLanes(10, 27)
                    .assertEqualOn(gpus);
        }
    }
}

package org.morphogen.bench.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessMeterTest {
    @Test
    void onlyPausesThatTheProcessChoseCount() {
        List<String> log = List.of(
                "[1.0s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->9M(40M) 4.5ms",
                "[2.0s][info][gc] GC(1) Concurrent Mark Cycle 700.0ms",
                "[3.0s][info][gc] GC(2) Pause Full (Allocation Failure) 600M->300M(900M) 81.25ms",
                "[4.0s][info][gc] GC(3) Pause Full (Heap Inspection Initiated GC) 400M->300M(900M) 90.0ms");

        assertThat(ProcessMeter.longestPauseMillis(log)).isEqualTo(81.25);
    }

    @Test
    void fillersAreNotLive() {
        String histogram = """
                77:
                 num     #instances         #bytes  class name (module)
                   1:            10           5000  [Ljdk.internal.vm.FillerElement; (java.base@25)
                   2:            20            300  [B (java.base@25)
                1003:             1             24  org.morphogen.Example
                Total            31           5324
                """;

        assertThat(ProcessMeter.liveBytes(histogram)).isEqualTo(324);
    }
}

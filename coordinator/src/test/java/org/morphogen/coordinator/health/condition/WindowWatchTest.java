package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PartyWarning;

class WindowWatchTest {

    private final WindowWatch watch = new WindowWatch();

    @Test
    void aWindowThatFillsAfterACopyIsNotShortened() {
        for (int head = 510; head < 700; head++) {
            assertThat(poll(Math.max(500, head - 127), head)).isEmpty();
        }
    }

    @Test
    void aShortWindowThatMovesOnIsReportedUntilItIsFull() {
        for (int oldest = 87; oldest < 90; oldest++) {
            assertThat(poll(oldest, oldest + 122)).isEmpty();
        }
        assertThat(poll(90, 212).getFirst().getDescription()).contains("123 of 128", "windowMemory");
        assertThat(poll(90, 213)).hasSize(1);
        assertThat(poll(90, 217)).isEmpty();
    }

    private List<PartyWarning> poll(int oldest, int head) {
        NodeStatus node = NodeStatus.newBuilder()
                .setNodeId("n1")
                .setWindowEpochs(128)
                .addGenerations(GenerationStatus.newBuilder()
                        .setGeneration(1)
                        .setOldest(EpochBinding.newBuilder().setEpoch(oldest))
                        .setHead(EpochBinding.newBuilder().setEpoch(head)))
                .build();
        return watch.update(List.of(node), 1);
    }
}

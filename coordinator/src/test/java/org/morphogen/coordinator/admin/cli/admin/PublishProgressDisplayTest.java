package org.morphogen.coordinator.admin.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishProgress.Phase;

class PublishProgressDisplayTest {
    private final StringWriter err = new StringWriter();

    @Test
    void withoutATerminalEachTenthHasALineWithTheTimeLeft() {
        try (PublishProgressDisplay display = new PublishProgressDisplay(new PrintWriter(err), false)) {
            for (int chunk = 0; chunk <= 24; chunk++) {
                display.show(PublishProgress.newBuilder()
                        .setGeneration(7)
                        .setPhase(Phase.LOADING)
                        .setChunksReady(chunk)
                        .setChunksWanted(100)
                        .setMinutesLeft(chunk == 0 ? 0 : 100 - chunk)
                        .build());
            }
            display.show(PublishProgress.newBuilder()
                    .setGeneration(7)
                    .setPhase(Phase.CATCHING_UP)
                    .setBlock(1000)
                    .setTargetBlock(1100)
                    .build());
        }

        assertThat(err.toString()).isEqualToNormalizingNewlines("""
                        generation 7 LOADING (0/100)
                        generation 7 LOADING (10/100), about 90 min left
                        generation 7 LOADING (20/100), about 80 min left
                        generation 7 CATCHING_UP (block 1000 of 1100)
                        """);
    }
}

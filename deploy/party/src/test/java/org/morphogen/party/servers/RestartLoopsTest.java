package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RestartLoopsTest {
    private long seconds;

    @Test
    void restartsRecurEvenIfEachHelps() {
        RestartLoops loops = new RestartLoops(() -> TimeUnit.SECONDS.toNanos(seconds));
        for (int run = 0; run < RestartLoops.MAX_RESTARTS; run++) {
            seconds += 3600;
            assertThat(loops.observe(true)).isEmpty();
            assertThat(loops.recurring()).isEmpty();
            loops.noteRestart("node");
        }
        assertThat(loops.recurring()).contains("node");

        seconds += 20 * 3600;
        assertThat(loops.recurring()).isEmpty();
    }

    @Test
    void aServerThatFailsAfterEveryLoadIsNamedUntilItHasAnsweredForAWhile() {
        RestartLoops loops = new RestartLoops(() -> TimeUnit.SECONDS.toNanos(seconds));
        for (int run = 0; run < RestartLoops.MAX_RESTARTS; run++) {
            seconds += 1200;
            assertThat(loops.observe(false)).isEmpty();
            assertThat(loops.observe(true)).isEmpty();
            loops.noteRestart("node");
        }
        assertThat(loops.observe(false)).contains("node");

        seconds += 600;
        assertThat(loops.observe(true)).isEmpty();
        assertThat(loops.observe(false)).isEmpty();
    }
}

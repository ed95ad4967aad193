package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;

class BuildProgressTest {
    private final StringWriter text = new StringWriter();
    private final AtomicLong minutes = new AtomicLong();

    /** Reports at most once a minute, and tells from the speed so far how long the stage still takes. */
    @Test
    void withoutATerminalEachMinuteHasALine() {
        try (BuildProgress progress = new BuildProgress(
                new PrintWriter(text),
                false,
                () -> Duration.ofMinutes(minutes.get()).toNanos())) {
            progress.progress("slot-groups", Stage.WRITING, 0, 1000);
            minutes.set(10);
            progress.progress("slot-groups", Stage.WRITING, 250, 1000);
            progress.progress("slot-groups", Stage.WRITING, 260, 1000);
            minutes.set(12);
            progress.progress("code", Stage.READING, 5, 0);
            minutes.set(13);
            progress.progress("code", Stage.READING, 7, 0);
        }
        assertThat(text.toString().lines())
                .containsExactly("writing slot-groups: 25%, 30 min left", "reading code: 7 so far");
    }

    @Test
    void otherSeedsAreNoReasonToWorry() {
        try (BuildProgress progress = new BuildProgress(new PrintWriter(text), false, () -> 0)) {
            progress.placementFailed("code", 1);
        }

        assertThat(text.toString().lines())
                .containsExactly("Placing the keys of code again with other hash seeds (attempt 2)."
                        + " That is normal: not all seeds give every key a row.");
    }

    /** Slots begin within the export, and so does a build that goes on. */
    @Test
    void timeLeftDoesNotCountWhatWasDoneBeforeTheStage() {
        try (BuildProgress progress = new BuildProgress(
                new PrintWriter(text),
                false,
                () -> Duration.ofMinutes(minutes.get()).toNanos())) {
            progress.progress("storage slots", Stage.READING, 500, 1000);
            minutes.set(10);
            progress.progress("storage slots", Stage.READING, 600, 1000);
        }

        assertThat(text.toString().lines()).containsExactly("reading storage slots: 60%, 40 min left");
    }
}

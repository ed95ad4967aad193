package org.morphogen.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.Sent;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.bench.crowd.Tally.TimedWave;
import org.morphogen.protocol.v1.PlainRequest;

class ClosedLoopTest {
    private static final long SECOND = 1_000_000_000;

    private final Script script = new Script(List.of(action(1, 3), action(2, 0), action(3, 1)));

    private static Action action(int plainReads, int waves) {
        return new Action(
                Collections.nCopies(plainReads, new Sent<>(0, PlainRequest.getDefaultInstance())),
                Collections.nCopies(waves, new Wave(List.of())));
    }

    private Throughput from10To20Seconds(TimedWave... waves) {
        return Throughput.of(List.of(waves), 10 * SECOND, 20 * SECOND, script, Map.of("small", 0.5e9, "large", 1.5e9));
    }

    @Test
    void aWalletMayBeginAtAnyWave() {
        assertThat(script.from(0)).isEqualTo(script.actions());
        assertThat(script.from(1)).containsExactly(action(0, 2), action(2, 0), action(3, 1));
        assertThat(script.from(3)).containsExactly(action(2, 0), action(3, 1));
    }

    @Test
    void halfAScriptInTenSecondsIsNinetyWallets() {
        Throughput found = from10To20Seconds(
                new TimedWave("small", 9 * SECOND, 1e9),
                new TimedWave("small", 11 * SECOND, 3e9),
                new TimedWave("small", 12 * SECOND, Double.POSITIVE_INFINITY),
                new TimedWave("large", 19 * SECOND, 5e9),
                new TimedWave("large", 21 * SECOND, 5e9));

        assertThat(found).isEqualTo(new Throughput(2, 90, 4, 4));
    }

    @Test
    void aTrialWithoutACompletedWaveSaysWhatToDo() {
        assertThatThrownBy(() -> from10To20Seconds(new TimedWave("small", 21 * SECOND, 20e9)))
                .hasMessageContaining("Raise --seconds");
    }

    @Test
    void imbalanceIsTheBusiestNodeOverTheMean() {
        Throughput throughput = new Throughput(1, 1, 1, 1);
        Trial.Troubles none = new Trial.Troubles(0, 0, Optional.empty());
        Trial trial = new Trial(1, throughput, List.of(1.0, 3.0), Duration.ZERO, new Trial.Load(0, 0, 0), 0, none);

        assertThat(trial.imbalance()).isEqualTo(1.5);
    }
}

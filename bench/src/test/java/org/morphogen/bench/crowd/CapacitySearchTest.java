package org.morphogen.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.bench.crowd.Script.Action;

class CapacitySearchTest {
    /** Of 200 waves, {@code slow} are slow. */
    private static Trial trial(int wallets, int slow, int failures) {
        List<Double> slowdowns = new ArrayList<>(Collections.nCopies(200 - slow, 3.0));
        slowdowns.addAll(Collections.nCopies(slow, 3.1));
        return new Trial(
                wallets,
                slowdowns,
                List.of(1.0, 3.0),
                Duration.ZERO,
                new Trial.Load(0, 0, 0),
                0,
                new Trial.Troubles(0, failures, Optional.empty()));
    }

    private static List<Integer> tried(int first, int capacity) {
        List<Trial> trials = new ArrayList<>();
        for (int size = first; trials.size() < 5; size = new CapacitySearch(trials).next()) {
            trials.add(trial(size, size > capacity ? 200 : 0, 0));
        }
        return trials.stream().map(Trial::wallets).toList();
    }

    @Test
    void enclosesTheCapacityFromEitherSide() {
        assertThat(tried(200, 650)).containsExactly(200, 400, 800, 600, 700);
        assertThat(tried(200, 60)).containsExactly(200, 100, 50, 75, 63);
    }

    @Test
    void aCrowdIsCarriedIfOneWaveInAHundredIsSlowAndNothingFails() {
        assertThat(trial(1, 2, 0).isCarried()).isTrue();
        assertThat(trial(1, 3, 0).isCarried()).isFalse();
        assertThat(trial(1, 0, 1).isCarried()).isFalse();
    }

    @Test
    void aCrowdIsNotCarriedIfTheHeadFallsBehind() {
        Trial.Troubles none = new Trial.Troubles(0, 0, Optional.empty());

        assertThat(new Trial(1, List.of(1.0), List.of(1.0), Duration.ofSeconds(13), new Trial.Load(0, 0, 0), 0, none)
                        .isCarried())
                .isFalse();
    }

    @Test
    void aLuckyLargerCrowdDoesNotCount() {
        CapacitySearch search = new CapacitySearch(List.of(trial(100, 0, 0), trial(300, 0, 0), trial(200, 9, 0)));

        assertThat(search.carried().map(Trial::wallets)).contains(100);
    }

    @Test
    void imbalanceIsTheBusiestNodeOverTheMean() {
        assertThat(trial(1, 0, 0).imbalance()).isEqualTo(1.5);
    }

    @Test
    void aTenthOfTheHalfHourHasATenthOfTheActions() {
        Script script = new Script(List.of(new Action(Duration.ofMinutes(15), List.of(), List.of())));

        assertThat(IntStream.range(0, 10_000)
                        .map(wallet -> Crowd.actionsOf(wallet, script, Duration.ofMinutes(3))
                                .size())
                        .sum())
                .isEqualTo(1000);
    }
}

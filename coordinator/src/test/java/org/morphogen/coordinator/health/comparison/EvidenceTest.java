package org.morphogen.coordinator.health.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.health.comparison.Evidence.Tally;
import org.morphogen.fixture.Seeds;

/** Seeded stories of self-tests, with one round a second. */
class EvidenceTest {
    private static final int STORIES = 20;
    private static final int PATHS = 2;
    private static final List<String> THREE = List.of("a", "b", "c");

    private final long seed = Seeds.seed();
    private final SplittableRandom random = new SplittableRandom(seed);
    private Evidence evidence = new Evidence();
    private int second;

    /** Runs rounds until some node is faulty, and returns those that are. Any node may miss some tests. */
    private Set<String> run(int seconds, List<String> nodes, ToDoubleFunction<String> wrongShare) {
        for (int end = second + seconds; second < end; second++) {
            long nanos = Duration.ofSeconds(second).toNanos();
            Map<String, Tally> round = new HashMap<>();
            for (String node : nodes) {
                int sent = PATHS * evidence.testsAt(nanos);
                int answers = random.nextInt(20) == 0 ? random.nextInt(sent) : sent;
                double share = wrongShare.applyAsDouble(node);
                round.put(node, new Tally(answers, (int)
                        random.doubles(answers).filter(x -> x < share).count()));
            }
            evidence.add(nanos, round);
            Set<String> faulty = evidence.faulty(false);
            if (!faulty.isEmpty()) {
                return faulty;
            }
        }
        return Set.of();
    }

    private void inStories(Runnable story) {
        for (int i = 0; i < STORIES; i++) {
            evidence = new Evidence();
            story.run();
        }
    }

    @Test
    void aNodeThatIsAlwaysWrongOnOnePathIsFaultyWithinSeconds() {
        inStories(() -> assertThat(run(15, THREE, node -> node.equals("b") ? 0.5 : 0))
                .as("seed %d", seed)
                .containsExactly("b"));
    }

    @Test
    void aRareFaultIsFoundAndItsNodeBeginsAnew() {
        inStories(() -> {
            assertThat(run(3600, THREE, node -> node.equals("c") ? 0.01 : 0))
                    .as("seed %d", seed)
                    .containsExactly("c");
            evidence.forget("c");
            assertThat(run(60, THREE, _ -> 0)).isEmpty();
            assertThat(evidence.testsAt(Duration.ofSeconds(second).toNanos())).isOne();
        });
    }

    @Test
    void aCoordinatorWithBadMemoryBlamesNoNode() {
        inStories(() -> {
            double share = Math.pow(10, -3 * random.nextDouble());
            List<String> nodes = THREE.subList(0, random.nextInt(2, 4));
            assertThat(run(100, nodes, _ -> 0)).isEmpty();
            assertThat(run(200, nodes, _ -> share)).as("seed %d", seed).isEmpty();
        });
    }

    @Test
    void aNodeThatWasAwayVouchesForNothing() {
        assertThat(run(100, THREE, _ -> 0)).isEmpty();
        assertThat(run(100, List.of("a"), _ -> 1)).isEmpty();
        assertThat(evidence.puzzling()).containsExactly("a");
        assertThat(evidence.faulty(true)).containsExactly("a");
        assertThat(run(100, THREE, _ -> 1)).isEmpty();
    }

    @Test
    void twoBadNodesAreFoundBesideASoundOne() {
        assertThat(run(15, THREE, node -> node.equals("a") ? 0 : 1))
                .isNotEmpty()
                .doesNotContain("a");
    }

    @Test
    void oneFlipCostsTenMinutesOfMoreTests() {
        evidence.add(0, Map.of("a", new Tally(2, 1), "b", new Tally(2, 0)));
        assertThat(evidence.faulty(true)).isEmpty();
        assertThat(evidence.testsAt(Evidence.ALERT.toNanos() - 1)).isEqualTo(Evidence.ALERT_TESTS);
        assertThat(evidence.testsAt(Evidence.ALERT.toNanos())).isOne();
    }

    /** The manual's figure: the exact distribution of the number of wrong answers, if one in a hundred is. */
    @Test
    void oneWrongAnswerInAHundredRarelyEscapesForTenMinutes() {
        double[] byCount = new double[Evidence.ENOUGH];
        byCount[0] = 1;
        for (long round = Duration.ofMinutes(10).dividedBy(NodeTester.INTERVAL); round > 0; round--) {
            double[] first = new double[Evidence.ENOUGH];
            first[0] = byCount[0];
            byCount[0] = 0;
            answer(first, PATHS);
            answer(byCount, PATHS * Evidence.ALERT_TESTS);
            Arrays.setAll(byCount, count -> byCount[count] + first[count]);
        }
        assertThat(Arrays.stream(byCount).sum()).isBetween(4e-5, 5e-5);
    }

    private static void answer(double[] byCount, int answers) {
        for (int i = 0; i < answers; i++) {
            for (int count = byCount.length - 1; count >= 0; count--) {
                byCount[count] = 0.99 * byCount[count] + (count > 0 ? 0.01 * byCount[count - 1] : 0);
            }
        }
    }
}

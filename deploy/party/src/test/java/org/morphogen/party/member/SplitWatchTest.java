package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.ZooKeeperState;

class SplitWatchTest {

    private final AtomicLong nanos = new AtomicLong();
    private final SplitWatch watch = new SplitWatch(nanos::get);

    @Test
    void twoLeadersAreReportedOnceAStoppedMachinesGreetingCannotExplainThem() {
        assertThat(problemsAfter(0, 7, 8, 8)).isEmpty();
        assertThat(problemsAfter(10, 7, 8, 8)).isEmpty();
        assertThat(problemsAfter(2, 7, 8, 8))
                .singleElement()
                .asString()
                .contains("ENSEMBLE_SPLIT", "pir1.a.example, against pir2.a.example and pir3.a.example");
        assertThat(problemsAfter(1, 8, 8, 8)).isEmpty();
    }

    /** It cannot tell whether the other folder is old, or the party has gone on without it. */
    @Test
    void aMachineThatNoMemberGreetsIsNotToldToRemoveOneThatServes() {
        Observation alone = new Observation(
                Rosters.of(3), Map.of(3, Greeting.getDefaultInstance()), Optional.empty(), Optional.empty(), List.of());
        Predicate<Member> refuses = machine -> machine.getNumber() == 2;
        assertThat(watch.problems(alone, Rosters.machine(3), refuses)).isEmpty();
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(watch.problems(alone, Rosters.machine(3), refuses))
                .singleElement()
                .extracting(Problem::getAdvice)
                .asString()
                .endsWith(
                        "remove pir2.a.example, and enrol it again with an empty folder. But if pir2.a.example serves the party,"
                                + " and has not been restored from a copy since this machine's enrolment, enrol this machine again with an empty folder instead.");
    }

    private List<Problem> problemsAfter(int seconds, long... epochs) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        Map<Integer, Greeting> greetings = new HashMap<>();
        for (long epoch : epochs) {
            greetings.put(
                    greetings.size() + 1,
                    Greeting.newBuilder()
                            .setHasQuorum(true)
                            .setZookeeper(ZooKeeperState.newBuilder().setEpoch(epoch))
                            .build());
        }
        return watch.problems(
                new Observation(Rosters.of(3), greetings, Optional.empty(), Optional.empty(), List.of()),
                Rosters.machine(1),
                _ -> false);
    }
}

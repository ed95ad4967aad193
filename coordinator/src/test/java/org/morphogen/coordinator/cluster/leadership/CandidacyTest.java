package org.morphogen.coordinator.cluster.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;

class CandidacyTest {
    private static final CoordinatorLinks WHOLE = new CoordinatorLinks(Set.of("a", "b"), Set.of(), true);
    private static final CoordinatorLinks ONLY_A = new CoordinatorLinks(Set.of("a"), Set.of("b"), false);
    private static final CoordinatorLinks ONLY_B = new CoordinatorLinks(Set.of("b"), Set.of("a"), false);

    private final Candidacy candidacy = new Candidacy();

    @Test
    void yieldsAfterAWhileAndOnlyAsLongAsAnotherReachesAllShards() {
        assertThat(abstentions(Candidacy.CONFIRMING_POLLS - 1, ONLY_A, WHOLE)).isZero();
        assertThat(abstentions(10, ONLY_A, ONLY_B, WHOLE)).isEqualTo(10);
        assertThat(abstentions(10, ONLY_A, ONLY_B)).isZero();
        assertThat(abstentions(10, ONLY_A)).isZero();
    }

    @Test
    void oneReplicaOfEachShardIsEnough() {
        assertThat(abstentions(10, new CoordinatorLinks(Set.of("a"), Set.of("b"), true), WHOLE))
                .isZero();
    }

    @Test
    void nodesThatLoadOrMissOnePollAreNoReason() {
        assertThat(abstentions(10, new CoordinatorLinks(Set.of("a"), Set.of(), false), WHOLE))
                .isZero();
    }

    private long abstentions(int polls, CoordinatorLinks own, CoordinatorLinks... others) {
        return IntStream.range(0, polls)
                .filter(_ -> candidacy.abstains(own, List.of(others)))
                .count();
    }
}

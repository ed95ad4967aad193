package org.morphogen.coordinator.admin.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyCondition.State;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.transport.Endpoint;

class PartyStatusMergerTest {
    private static final Problem AWAY = Problem.newBuilder()
            .setKind(Kind.ZOOKEEPER_AWAY)
            .setSubject("c1")
            .setSince(7)
            .build();

    @Test
    void aCoordinatorThatIsCutOffDoesNotDescribeTheParty() {
        PartyStatus cutOff = status(
                "c1", State.DOWN, Problem.newBuilder().setKind(Kind.SHARD_DOWN).build(), AWAY);
        PartyStatus sound = status("c2", State.SERVING);

        PartyStatus both = PartyStatusMerger.of(List.of(answered(cutOff), answered(sound)));

        assertThat(both.getCoordinatorId()).isEqualTo("c2");
        assertThat(both.getCondition().getState())
                .as("its clients read an old view")
                .isEqualTo(State.DEGRADED);
        assertThat(both.getCondition().getProblemsList()).containsExactly(AWAY);
    }

    @Test
    void ifAllAreCutOffTheFirstDescribesTheParty() {
        PartyStatus cutOff = status("c1", State.DOWN, AWAY);

        assertThat(PartyStatusMerger.of(List.of(answered(cutOff)))).isEqualTo(cutOff);
    }

    @Test
    void theWarningOfAnyCoordinatorIsShownOnceAndLeavesTheState() {
        PartyStatus.Builder warned = status("c2", State.SERVING).toBuilder();
        warned.getConditionBuilder()
                .addWarningsBuilder()
                .setKind(PartyWarning.Kind.BLOCKS_UNAVAILABLE)
                .setAdvice("Start geth.");

        PartyStatus all = PartyStatusMerger.of(
                List.of(answered(status("c1", State.SERVING)), answered(warned.build()), answered(warned.build())));

        assertThat(all.getCondition()).isEqualTo(warned.getCondition());
        assertThat(StatusText.of(AdminReports.Status.of(all), false))
                .contains("warning      BLOCKS_UNAVAILABLE", "Start geth.");
    }

    @Test
    void oneThatDoesNotAnswerIsNamed() {
        PartyStatus sound = status("c2", State.SERVING);

        PartyCondition condition =
                PartyStatusMerger.of(List.of(silent(), answered(sound))).getCondition();

        assertThat(condition.getState()).isEqualTo(State.DEGRADED);
        assertThat(condition.getProblemsList()).singleElement().satisfies(problem -> {
            assertThat(problem.getKind()).isEqualTo(Kind.COORDINATOR_UNREACHABLE);
            assertThat(problem.getSubject()).isEqualTo("127.0.0.1:9");
        });
        assertThatThrownBy(() -> PartyStatusMerger.of(List.of(silent()))).hasMessageContaining("No answer.");
    }

    @Test
    void aZooKeeperThatHangsIsTheOneProblemOfItsMachine() {
        Problem own = AWAY.toBuilder().setMachine("a.example").build();
        Problem seen = own.toBuilder().setKind(Kind.NODE_MISSING).build();

        PartyStatus both = PartyStatusMerger.of(
                List.of(answered(status("c1", State.DEGRADED, own)), answered(status("c2", State.DEGRADED, seen))));

        assertThat(StatusText.of(AdminReports.Status.of(both), false))
                .containsOnlyOnce("problem ")
                .contains("ZOOKEEPER_AWAY");
        assertThat(StatusText.of(AdminReports.Status.of(both), true)).contains("NODE_MISSING");
    }

    private static PartyStatus status(String coordinator, State state, Problem... problems) {
        return PartyStatus.newBuilder()
                .setCoordinatorId(coordinator)
                .setCondition(PartyCondition.newBuilder().setState(state).addAllProblems(List.of(problems)))
                .build();
    }

    private static AdminClient.Answer<PartyStatus> answered(PartyStatus status) {
        return new AdminClient.Answer<>(new Endpoint("127.0.0.1", 8), Optional.of(status), Optional.empty());
    }

    private static AdminClient.Answer<PartyStatus> silent() {
        return new AdminClient.Answer<>(
                new Endpoint("127.0.0.1", 9),
                Optional.empty(),
                Optional.of(FailureReason.UNAVAILABLE.because("No answer.")));
    }
}

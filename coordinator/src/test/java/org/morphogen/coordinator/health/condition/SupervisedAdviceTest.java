package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.coordinator.following.epoch.StallReason;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.Problem;

class SupervisedAdviceTest {
    private static final String CLUSTER_ADVICE = "See the manual.";

    @Test
    void missedBlocksCallForARejoinAndNoSnapshot() {
        Problem problem = stalled(StallReason.NO_BLOCKS, "To go on, follow an archive node.");

        assertThat(problem.getDescription()).endsWith("follow an archive node.");
        assertThat(problem.getAdvice()).contains("rejoins the other one");
    }

    @Test
    void anOldBlockPointsToTheExecutionClient() {
        assertThat(stalled(StallReason.NO_BLOCKS, "The last came 5 minutes ago.")
                        .getAdvice())
                .contains("execution client");
    }

    @Test
    void lostRowsAreLoadedAgainWithoutTheOperator() {
        Problem problem = stalled(StallReason.ROWS_LOST, "Start those that do not answer.");

        assertThat(problem.getDescription()).contains("has lost rows").doesNotContain("Start");
        assertThat(problem.getAdvice()).contains("loads its snapshot again");
    }

    @Test
    void otherStallsKeepTheirAdvice() {
        assertThat(stalled(StallReason.HEAP_LACKING, "Cannot get new blocks: the heap is too small.")
                        .getAdvice())
                .isEqualTo(CLUSTER_ADVICE);
    }

    @ParameterizedTest
    @CsvSource({"NODE_MISSING, remove it", "ZOOKEEPER_AWAY, --refound", "NO_LEADER, --refound"})
    void aPartyWithMembersPointsToItsMachines(Problem.Kind kind, String remedy) {
        PartyCondition condition = PartyCondition.newBuilder()
                .addProblems(Problem.newBuilder().setKind(kind))
                .build();

        assertThat(new SupervisedAdvice(Path.of("admin.yaml"), () -> true)
                        .applyTo(condition)
                        .getProblems(0)
                        .getAdvice())
                .contains("'morphogen admin --config admin.yaml machines'", remedy);
    }

    private static Problem stalled(StallReason reason, String explanation) {
        PartyCondition condition = PartyCondition.newBuilder()
                .addProblems(Problem.newBuilder()
                        .setKind(Problem.Kind.HEAD_STALLED)
                        .setDescription("No newer blocks are being applied. " + explanation)
                        .setCode(reason.code())
                        .setAdvice(CLUSTER_ADVICE))
                .build();
        return new SupervisedAdvice(Path.of("admin.yaml")).applyTo(condition).getProblems(0);
    }
}

package org.morphogen.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.SilentReplica;

class StatusPageTest {
    @Test
    void aReplicaThatDoesNotAnswerIsNotCountedWhateverTheViewSays() {
        Shard shard = Shard.newBuilder()
                .setId(4)
                .addReplicas(Replica.newBuilder().setNodeId("n1").setReady(true))
                .addReplicas(Replica.newBuilder().setNodeId("n2").setReady(true))
                .build();
        SilentReplica silent = SilentReplica.newBuilder()
                .setShard(4)
                .setNodeId("n2")
                .setProblem("does not respond")
                .build();

        String shards = StatusPage.shards(PartyStatus.newBuilder()
                .setView(ClusterView.newBuilder()
                        .setServing(ServedGeneration.newBuilder().addShards(shard)))
                .setCondition(PartyCondition.newBuilder().addSilent(silent))
                .build());

        assertThat(shards).contains("<td>1 of 2<td>n1, n2 (does not respond)");
    }

    @Test
    void aMachineThatIsAwayIsOneProblemAndAColouredRowWhateverTheListSays() {
        PartyCondition.Builder condition = PartyCondition.newBuilder();
        condition.addProblemsBuilder().setKind(Problem.Kind.MACHINE_AWAY).setMachine("b.example");
        condition.addProblemsBuilder().setKind(Problem.Kind.NODE_MISSING).setCausedBy(Problem.Kind.MACHINE_AWAY);
        MachineList.Builder list = MachineList.newBuilder();
        list.addMachinesBuilder().setName("a.example").setState(MachineInfo.State.UP);
        list.addMachinesBuilder().setName("b.example").setState(MachineInfo.State.UP);

        assertThat(StatusPage.problems(
                        PartyStatus.newBuilder().setCondition(condition).build()))
                .containsOnlyOnce("<li>")
                .contains("MACHINE_AWAY, b.example");
        assertThat(StatusPage.machines(list.build(), condition.build()))
                .contains("<tr><th scope=\"row\">a.example<td>up")
                .contains("<tr class=\"bad\"><th scope=\"row\">b.example<td>away");
    }

    @Test
    void whatNodesLoadIsToldWithTheTimeLeft() {
        PartyCondition.Builder condition = PartyCondition.newBuilder();
        assertThat(StatusPage.coming(condition.build())).isEmpty();

        condition.setBytesComing(3L << 30);
        assertThat(StatusPage.coming(condition.build())).isEqualTo("<p>Nodes have 3.0 GiB left to load.</p>");
        assertThat(StatusPage.coming(condition.setMinutesLeft(5).build())).contains("to load, about 5 min left.");
    }
}

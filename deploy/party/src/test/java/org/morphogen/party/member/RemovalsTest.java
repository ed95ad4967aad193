package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.morphogen.party.member.Rosters.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Shard;

class RemovalsTest {

    private final Map<Integer, Greeting> greetings = new HashMap<>();
    private int steps;
    private Roster roster = Rosters.of(3);
    private EnsembleLayout layout = EnsembleLayout.wantedBy(roster);
    private List<String> holders = List.of("node-a");
    private List<String> earlierHolders = List.of();
    private List<String> faulty = List.of();
    private NodeInfo.State firstNode = NodeInfo.State.DRAINING;

    @BeforeEach
    void startAll() {
        IntStream.rangeClosed(1, 3).forEach(number -> greet(number, 0, true));
    }

    @Test
    void aMachineThatRunsStaysUntilZooKeeperItsRowsAndItsSnapshotHaveMoved() {
        roster = Removals.begin(List.of(machine(1))).apply(roster);
        assertThat(progress()).contains("ensemble");
        layout = EnsembleLayout.wantedBy(roster);
        assertThat(progress()).contains("copying its rows");
        holders = List.of("node-b");
        assertThat(progress()).contains("copying its rows");
        firstNode = NodeInfo.State.DRAINED;
        greetings.computeIfPresent(
                1, (_, one) -> one.toBuilder().setHasSnapshot(true).build());
        assertThat(progress()).contains("snapshot");
        assertThat(step().members()).hasSize(3);

        greetings.computeIfPresent(
                3, (_, one) -> one.toBuilder().setHasSnapshot(true).build());
        assertThat(step().members()).hasSize(2);
    }

    @Test
    void aMachineThatIsAwayWithTheOnlyRowsNeedsForce() {
        greetings.remove(1);
        roster = Removals.begin(List.of(machine(1))).apply(roster);
        layout = EnsembleLayout.wantedBy(roster);
        assertThat(step().members()).hasSize(3);
        assertThat(progress()).contains("--force");

        roster = Removals.force(List.of(machine(1))).apply(roster);
        assertThat(step().members()).hasSize(2);
    }

    @Test
    void theJoinTokenIsReplacedOnlyAfterAllZooKeepersHaveRestartedInTurn() {
        String token = roster.record().getJoinToken();
        greetings.remove(1);
        roster = roster.without(machine(1));
        assertThat(turns()).containsExactly(2);
        greet(2, 1, false);
        assertThat(turns()).isEmpty();
        greet(2, 1, true);
        assertThat(turns()).containsExactly(3);
        assertThat(step().record().getJoinToken()).isEqualTo(token);
        assertThat(progress()).contains("restarting");

        greet(3, 1, true);
        String replaced = step().record().getJoinToken();
        assertThat(replaced).isNotEqualTo(token);
        assertThat(step().record().getJoinToken()).isEqualTo(replaced);
        assertThat(progress()).isEmpty();
    }

    @Test
    void theMachineWithTheOnlySnapshotStaysUntilItHasPublished() {
        Roster waiting = roster.edit(next -> next.setPublished(false));

        assertThatThrownBy(() -> Removals.force(List.of(machine(1))).apply(waiting))
                .hasMessageContaining("only that machine has its snapshot");
        assertThat(Removals.begin(List.of(machine(2))).apply(waiting).active()).hasSize(2);
    }

    @Test
    void theRestMustHaveMemoryForTheState() {
        Roster small = Rosters.of(2).edit(machine(2), entry -> entry.setRoomBytes(Rosters.ROW_BYTES - 1));

        assertThatThrownBy(() -> Removals.begin(List.of(machine(1))).apply(small))
                .hasMessageContaining("Add a machine first");
        assertThatThrownBy(() -> Removals.force(List.of(machine(1))).apply(Rosters.of(1)))
                .hasMessageContaining("no machine left");
    }

    @Test
    void thePartyClaimsToSurviveOnlyWhatItWouldSurviveNow() {
        greetings.replaceAll((_, one) -> one.toBuilder().setHasSnapshot(true).build());
        assertThat(new MachineReport(observation()).list().getSurvives()).contains("Once all machines");
        holders = List.of("node-a", "node-b");
        assertThat(new MachineReport(observation()).list().getSurvives())
                .endsWith("It survives the loss of any one machine.");

        greetings.remove(3);
        MachineList list = new MachineReport(observation()).list();
        assertThat(list.getSurvives()).contains("a further loss may stop it", "Once all machines");
        assertThat(list.getReplicas()).isEqualTo(2);
        assertThat(list.getMachines(2).getState()).isEqualTo(MachineInfo.State.AWAY);
    }

    @Test
    void thePartyClaimsNothingWhileANodeIsFaulty() {
        greetings.replaceAll((_, one) -> one.toBuilder().setHasSnapshot(true).build());
        holders = List.of("node-a", "node-b");
        for (String node : List.of("node-a", "node-c")) {
            faulty = List.of(node);
            assertThat(new MachineReport(observation()).list().getSurvives())
                    .contains("a node answers wrongly")
                    .doesNotContain("survive");
        }
    }

    @Test
    void noRemovalBeginsWhileAnotherMachineIsAwayAndNoneEndsWhileOneMayNotKnowOfIt() {
        greetings.remove(3);
        Removals removals = new Removals(observation());

        assertThatThrownBy(() -> removals.requireOthersPresent(List.of(machine(1)), false))
                .hasMessageContaining("pir3.a.example does not answer");
        removals.requireOthersPresent(List.of(machine(1), machine(3)), true);

        roster = roster.edit(machine(3), entry -> entry.setState(Member.State.SUSPENDED));
        new Removals(observation()).requireOthersPresent(List.of(machine(1)), false);
        assertThatThrownBy(() -> new Removals(observation()).requireOthersPresent(List.of(machine(1)), true))
                .hasMessageContaining("pir3.a.example does not answer");

        roster = Rosters.of(3).without(machine(1)).edit(next -> next.setFinishedRemovals(1));
        assertThat(progress()).contains("pir3.a.example does not answer");
    }

    @Test
    void anEarlierGenerationKeepsAMachineOnlyIfNoOtherHasItsRows() {
        greetings.replaceAll((_, one) -> one.toBuilder().setHasSnapshot(true).build());
        roster = Removals.begin(List.of(machine(1))).apply(roster);
        layout = EnsembleLayout.wantedBy(roster);
        holders = List.of("node-b");

        earlierHolders = List.of("node-a");
        assertThat(progress()).contains("earlier generation 7", "admin abandon 7");
        earlierHolders = List.of("node-a", "node-c");
        assertThat(step().members()).hasSize(2);
    }

    @Test
    void aSuspendedMachineStaysAMemberThatNothingWaitsFor() {
        greetings.replaceAll((_, one) -> one.toBuilder().setHasSnapshot(true).build());
        roster = Removals.suspend(machine(1)).apply(roster);
        layout = EnsembleLayout.wantedBy(roster);
        assertThat(step().nodeIds()).contains("node-a");

        holders = List.of("node-b", "node-c");
        firstNode = NodeInfo.State.DRAINED;
        assertThat(step().nodeIds()).containsExactly("node-b", "node-c");
        greetings.remove(1);
        MachineList list = new MachineReport(observation()).list();
        assertThat(list.getMachines(0).getState()).isEqualTo(MachineInfo.State.SUSPENDED);
        assertThat(list.getSurvives()).contains("It survives the loss of pir3.a.example");
        assertThat(roster.inService(machine(1)).voters()).hasSize(3);
    }

    @Test
    void aMachineThatRunsTheOnlyExecutionClientCannotBeLost() {
        greetings.replaceAll((number, one) ->
                one.toBuilder().setHasSnapshot(true).setFeedsOthers(number == 1).build());
        holders = List.of("node-a", "node-b");

        assertThat(new MachineReport(observation()).list().getSurvives())
                .contains("stops following the chain without pir1.a.example")
                .doesNotContain("survives");
    }

    @Test
    void theOperatorIsWarnedBeforeGrowthDropsTheSecondReplica() {
        assertThat(new MachineReport(observation()).list().getWarningsList()).isEmpty();

        roster = roster.edit(next -> next.setRowBytes(2500));
        assertThat(roster.replicas()).isEqualTo(2);
        assertThat(new MachineReport(observation()).list().getWarnings(0).getDescription())
                .contains("Once the state has grown");

        roster = roster.edit(next -> next.setRowBytes(2700));
        assertThat(new MachineReport(observation()).list().getWarnings(0).getDescription())
                .contains("is down while any machine is");

        roster = roster.edit(machine(2), entry -> entry.setReplicas(1));
        assertThat(new MachineReport(observation()).list().getWarningsList()).isEmpty();
    }

    private void greet(int number, int removals, boolean hasQuorum) {
        greetings.put(
                number,
                Greeting.newBuilder()
                        .setAppliedRemovals(removals)
                        .setHasQuorum(hasQuorum)
                        .build());
    }

    private List<Integer> turns() {
        return greetings.keySet().stream()
                .filter(number -> new Removals(observation()).isTurnToRestart(machine(number)))
                .toList();
    }

    private Roster step() {
        roster = new Removals(observation()).step(roster, "token " + ++steps);
        return roster;
    }

    private String progress() {
        return new Removals(observation()).progress(machine(1)).orElse("");
    }

    private Observation observation() {
        PartyStatus.Builder status = PartyStatus.newBuilder().setLeaderId("coordinator-b");
        Shard.Builder shard = status.getViewBuilder().getServingBuilder().addShardsBuilder();
        holders.forEach(id -> shard.addReplicasBuilder().setNodeId(id).setReady(true));
        faulty.forEach(id -> status.getConditionBuilder()
                .addProblemsBuilder()
                .setKind(Problem.Kind.NODE_SHUT_OUT)
                .setSubject(id));
        if (!earlierHolders.isEmpty()) {
            Shard.Builder earlier =
                    status.getViewBuilder().addEarlierBuilder().setGeneration(7).addShardsBuilder();
            earlierHolders.forEach(
                    id -> earlier.addReplicasBuilder().setNodeId(id).setReady(true));
        }
        NodeInfo node =
                NodeInfo.newBuilder().setNodeId("node-a").setState(firstNode).build();
        return new Observation(roster, greetings, Optional.of(layout), Optional.of(status.build()), List.of(node));
    }
}

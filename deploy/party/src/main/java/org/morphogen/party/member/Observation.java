package org.morphogen.party.member;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;

/**
 * All that one member knows of its party at a moment.
 *
 * @param greetings by number, those of the members that are not away, this one included
 * @param layout of the ensemble; empty without a quorum
 * @param status empty unless a coordinator answers
 */
record Observation(
        Roster roster,
        Map<Integer, Greeting> greetings,
        Optional<EnsembleLayout> layout,
        Optional<PartyStatus> status,
        List<NodeInfo> nodes) {

    boolean isAway(Member machine) {
        return !greetings.containsKey(machine.getNumber());
    }

    Optional<Greeting> greeting(Member machine) {
        return Optional.ofNullable(greetings.get(machine.getNumber()));
    }

    boolean hasSnapshot(Member machine) {
        return greeting(machine).filter(Greeting::getHasSnapshot).isPresent();
    }

    boolean leads(Member machine) {
        return status.filter(now -> now.getLeaderId().equals(Roster.coordinatorId(machine)))
                .isPresent();
    }

    Optional<NodeInfo> node(Member machine) {
        return nodes.stream()
                .filter(node -> node.getNodeId().equals(Roster.nodeId(machine)))
                .findFirst();
    }

    /** Whether a machine's node answers wrongly. If it cannot be shut out, its replicas are still ready. */
    boolean isFaulty(Member machine) {
        return status.stream()
                .flatMap(now -> now.getCondition().getProblemsList().stream())
                .anyMatch(problem -> problem.getKind() == Problem.Kind.NODE_SHUT_OUT
                        && problem.getSubject().equals(Roster.nodeId(machine)));
    }

    boolean hasWantedLayout() {
        return layout.filter(now ->
                        now.votes().equals(EnsembleLayout.wantedBy(roster).votes()))
                .isPresent();
    }

    /** Returns the earlier generations that clients may still ask this machine for. */
    List<ServedGeneration> earlierOn(Member machine) {
        return status.stream()
                .flatMap(now -> now.getView().getEarlierList().stream())
                .filter(generation -> holds(generation, machine))
                .toList();
    }

    boolean serves(Member machine) {
        return status.filter(now -> holds(now.getView().getServing(), machine)).isPresent();
    }

    private static boolean holds(ServedGeneration generation, Member machine) {
        return generation.getShardsList().stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .anyMatch(replica -> replica.getNodeId().equals(Roster.nodeId(machine)));
    }

    /** Whether each served shard has at least this many replicas that answer on these machines. */
    boolean isHeldBy(List<Member> machines, int replicas) {
        Set<String> ids = machines.stream().map(Roster::nodeId).collect(Collectors.toSet());
        return status.filter(
                        now -> now.getView().hasServing() && !now.getLeaderId().isEmpty())
                .filter(now -> now.getView().getServing().getShardsList().stream()
                        .allMatch(shard ->
                                answering(now, shard).filter(ids::contains).count() >= replicas))
                .isPresent();
    }

    private static Stream<String> answering(PartyStatus status, Shard shard) {
        return shard.getReplicasList().stream()
                .filter(Replica::getReady)
                .map(Replica::getNodeId)
                .filter(id -> status.getCondition().getSilentList().stream()
                        .noneMatch(silent -> silent.getShard() == shard.getId()
                                && silent.getNodeId().equals(id)));
    }
}

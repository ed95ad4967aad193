package org.morphogen.coordinator.health.condition;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/** Finds links that are cut, by comparing which nodes the coordinators reach. Stateless. */
final class LinkCheck {
    private LinkCheck() {}

    static Stream<Problem> problems(ObservedParty party) {
        return party.coordinators().stream().sorted().flatMap(coordinator -> {
            String cut = party.nodes().values().stream()
                    .sorted(NodeObservation.BY_ID)
                    .filter(node -> isCut(party, coordinator, node))
                    .map(node -> node.registration().nodeId() + " at "
                            + node.registration().endpoint())
                    .collect(Collectors.joining(", "));
            return cut.isEmpty()
                    ? Stream.empty()
                    : Stream.of(
                            ProblemChecks.problem(
                                    Kind.LINK_CUT,
                                    coordinator,
                                    "Coordinator " + coordinator + " cannot reach " + cut
                                            + ", although another coordinator can.",
                                    "Check the network and the firewalls between them, and that coordinator's 'tls'. The nodes need no restart."));
        });
    }

    /** Whether the leader cannot reach a node that another coordinator reaches. */
    static boolean isCutFromLeader(ObservedParty party, String nodeId) {
        return Stream.ofNullable(party.nodes().get(nodeId))
                .anyMatch(node -> party.leader()
                        .filter(leader -> isCut(party, leader.coordinatorId(), node))
                        .isPresent());
    }

    private static boolean isCut(ObservedParty party, String coordinator, NodeObservation node) {
        String id = node.registration().nodeId();
        return coordinator.equals(party.coordinatorId())
                ? party.isBehindCut(node)
                : party.links()
                                .getOrDefault(coordinator, CoordinatorLinks.NONE)
                                .unreached()
                                .contains(id)
                        && party.isReachedWithout(coordinator, id);
    }
}

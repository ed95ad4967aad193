package org.morphogen.coordinator.health.condition;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/** Finds links that are cut, by comparing which nodes the coordinators and the entry nodes reach. Stateless. */
final class LinkCheck {
    private LinkCheck() {}

    static Stream<Problem> problems(ObservedParty party) {
        return Stream.concat(ofCoordinators(party), party.statuses().stream().flatMap(node -> ofNode(party, node)));
    }

    private static Stream<Problem> ofNode(ObservedParty party, NodeStatus node) {
        Set<String> unreached = node.getGenerationsList().stream()
                .flatMap(held -> held.getUnreachedList().stream())
                .collect(Collectors.toSet());
        String cut = party.nodes().values().stream()
                .sorted(NodeObservation.BY_ID)
                .filter(other -> unreached.contains(other.registration().nodeId()) && other.missed() == 0)
                .filter(other -> other.status().isPresent() && other.holdsAnything())
                .map(LinkCheck::name)
                .collect(Collectors.joining(", "));
        return cut.isEmpty()
                ? Stream.empty()
                : Stream.of(ProblemChecks.problem(
                        Kind.LINK_CUT,
                        node.getNodeId(),
                        "Node " + node.getNodeId() + " cannot forward queries to " + cut
                                + ", although a coordinator reaches both.",
                        "Check the network and the firewalls between the nodes. That node's log says why it fails."));
    }

    private static String name(NodeObservation node) {
        return node.registration().nodeId() + " at " + node.registration().endpoint();
    }

    private static Stream<Problem> ofCoordinators(ObservedParty party) {
        return party.coordinators().stream().sorted().flatMap(coordinator -> {
            String cut = party.nodes().values().stream()
                    .sorted(NodeObservation.BY_ID)
                    .filter(node -> isCut(party, coordinator, node))
                    .map(LinkCheck::name)
                    .collect(Collectors.joining(", "));
            return cut.isEmpty()
                    ? Stream.empty()
                    : Stream.of(
                            ProblemChecks.problem(
                                    Kind.LINK_CUT,
                                    coordinator,
                                    "Coordinator " + coordinator + " cannot reach " + cut
                                            + ", although another coordinator can.",
                                    party.supervision().hasMembers()
                                            ? "Check the network and the firewalls between these machines."
                                            : "Check the network and the firewalls between them, and that coordinator's 'tls'. The nodes need no restart."));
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

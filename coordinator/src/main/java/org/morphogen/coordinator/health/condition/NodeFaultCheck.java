package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.NodeFault;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/** Reports the nodes that answer wrongly, and those whose repairs recur. Stateless. */
final class NodeFaultCheck {
    private NodeFaultCheck() {}

    /** A node that has left the party is no problem, although its record stays in case it returns. */
    static Stream<Problem> problems(ObservedParty party) {
        return party.maintenance().faults().nodes().entrySet().stream()
                .filter(node -> party.nodes().containsKey(node.getKey()) || isInView(party, node.getKey()))
                .flatMap(node -> problem(party, node.getKey(), node.getValue()).stream());
    }

    /** Whether a faulty node still answers, and so accounts for a probe's wrong seal. */
    static boolean explainsWrongSeals(ObservedParty party) {
        NodeFaults faults = party.maintenance().faults();
        return faults.faulty().stream().anyMatch(id -> !faults.of(id).shutOut() && isInView(party, id));
    }

    private static boolean isInView(ObservedParty party, String nodeId) {
        return party.view().getServing().getShardsList().stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .anyMatch(replica -> replica.getNodeId().equals(nodeId));
    }

    private static Optional<Problem> problem(ObservedParty party, String nodeId, NodeFault fault) {
        String readmit = party.supervision().admin("readmit " + nodeId);
        if (fault.faulty()) {
            String effect = fault.shutOut()
                    ? "It is shut out, so it gets no queries and no blocks."
                    : "It cannot be shut out, since no other replica covers it, so lookups through it fail.";
            return Optional.of(ProblemChecks.problem(
                            Kind.NODE_SHUT_OUT,
                            nodeId,
                            "Node %s %s. %s".formatted(nodeId, fault.evidence(), effect),
                            "Test its machine's memory, and mend or replace the machine. Then run " + readmit + ".")
                    .toBuilder()
                    .setSince(Duration.ofMillis(fault.since()).toSeconds())
                    .build());
        }
        return Optional.of(ProblemChecks.problem(
                        Kind.REPAIRS_RECUR,
                        nodeId,
                        "Node %s has had damaged or lost rows at least %d times within a day. They were repaired each time."
                                .formatted(nodeId, NodeFault.RECURRING),
                        "Its log says what was damaged. Check its machine's disk and memory. Then run " + readmit
                                + "."))
                .filter(_ -> fault.repairsRecur());
    }
}
